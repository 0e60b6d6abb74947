package io.holdfast.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PortsTest {
  /** Exits with 0 if it can reserve the port. */
  public static void main(String[] args) throws IOException {
    System.exit(Ports.tryReserve(Integer.parseInt(args[0])) ? 0 : 3);
  }

  @Test
  void anotherProcessCannotReserveAPortWhoseServerIsDown() throws Exception {
    int port = Ports.reserve();
    new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();

    Process other =
        new ProcessBuilder(
                RunningJava.program(),
                "-cp",
                System.getProperty("java.class.path"),
                PortsTest.class.getName(),
                Integer.toString(port))
            .start();

    assertThat(other.waitFor()).isEqualTo(3);
  }

  @Test
  void aPortWithAListenerIsNotReserved() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(Ports.tryReserve(listener.getLocalPort())).isFalse();
    }
  }
}
