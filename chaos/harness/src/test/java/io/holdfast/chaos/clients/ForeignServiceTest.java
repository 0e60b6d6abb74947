package io.holdfast.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.driver.Dialect;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForeignServiceTest {
  private static final int PATIENCE_MILLIS = 60_000;

  @TempDir private Path folder;

  /** A cluster whose leader probe is counted in the file "asked" and reads the file "role". */
  private ClusterUnderTest cluster() throws IOException {
    String descriptor =
        """
        {"name": "toy", "image": "toy:1", "peers": 1, "command": [], "port": 7000, "driver": "cat",
         "promises": [], "leader": {"run": "echo >>asked; cat role", "expect": "leader"}}""";
    SystemFile system = SystemFile.read(Files.writeString(folder.resolve("toy.json"), descriptor));
    return new ExistingCluster(system, List.of("127.0.0.1:0"), true).create(1, folder, List.of());
  }

  @Test
  void clientThatHasStoppedSendingStillGetsItsResponse() throws IOException {
    try (ServerSocket peer = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Relay relay =
            Relay.to(
                List.of("127.0.0.1:" + peer.getLocalPort()),
                Dialect.OPAQUE,
                (address, direction, data) -> true);
        Socket client = new Socket()) {
      peer.setSoTimeout(PATIENCE_MILLIS);
      client.setSoTimeout(PATIENCE_MILLIS);
      client.connect(Relay.socketAddress(relay.endpoints().get(0)));
      client.getOutputStream().write(7);
      client.shutdownOutput();
      try (Socket served = peer.accept()) {
        served.setSoTimeout(PATIENCE_MILLIS);
        served.getOutputStream().write(served.getInputStream().readAllBytes());
      }

      assertThat(client.getInputStream().readAllBytes()).containsExactly(7);
    }
  }

  @Test
  void silentPeerIsAskedForItsStatusRarelyButNotGivenUp() throws IOException {
    try (ClusterUnderTest cluster = cluster()) {
      for (int call = 0; call < 100; call++) {
        assertThat(cluster.status(1)).isEmpty();
      }
      assertThat(Files.readAllLines(folder.resolve("asked"))).hasSizeLessThan(10);

      Files.writeString(folder.resolve("role"), "leader");
      assertThat(IntStream.range(0, 1_000).anyMatch(call -> cluster.status(1).isPresent()))
          .isTrue();
    }
  }

  @Test
  void clientsAreKilledOnlyIfTheirLocksExpire() throws IOException {
    ClientProcesses.Access access = new ClientProcesses.Access(Dialect.OPAQUE, Map.of(), "");
    try (ClusterUnderTest cluster = cluster()) {
      assertThat(ClientFault.KILL.on(List::of, access, true).unsupportedWhy(cluster)).isEmpty();
      assertThat(ClientFault.KILL.on(List::of, access, false).unsupportedWhy(cluster))
          .hasValueSatisfying(why -> assertThat(why).contains("'leases'"));
    }
  }
}
