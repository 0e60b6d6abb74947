package io.holdfast.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ListenersTest {
  private static String run(String script) throws IOException {
    Process shell = new ProcessBuilder("sh", "-ec", script).redirectErrorStream(true).start();
    return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }

  @Test
  void scriptListsOnlyThePortsOfTheGivenProcess() throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/self/stat")), "Linux");
    try (ServerSocket tcp = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        DatagramSocket udp = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      assertThat(run(Listeners.localPorts(ProcessHandle.current().pid() + ":0")))
          .contains(
              "tcp %04X".formatted(tcp.getLocalPort()), "udp %04X".formatted(udp.getLocalPort()));
      assertThat(run(Listeners.localPorts("$$:1 999999999:1"))).isEmpty();
    }
  }

  @Test
  void serverWithAnotherPortOrAUdpSocketMayTalkToItsPeers() {
    List<Integer> served = List.of(7000);
    assertThat(Listeners.hasOnlyTcp("tcp 1B58\ntcp 1B58", served)).isTrue();
    assertThat(List.of("", "tcp 1B58\ntcp 9C40", "tcp 1B58\nudp 1B58"))
        .noneMatch(it -> Listeners.hasOnlyTcp(it, served));
  }

  @Test
  void scriptsFindTheProcessThatListensAndTellItFromALaterOneWithItsId() throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/self/stat")), "Linux");
    long pid = ProcessHandle.current().pid();
    String owners;
    String found;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      owners = Listeners.owners(List.of(socket.getLocalPort()), "/proc/$$ " + pid + ":0");
      found = run(owners);
    }

    assertThat(found).matches(pid + ":\\d+");
    assertThat(run(owners)).isEmpty();
    assertThat(Listeners.checksums(run(Listeners.commands(found + " 999999999:1 $$:1"))))
        .containsKey(found)
        .satisfies(it -> assertThat(it.values()).hasSize(2).doesNotHaveDuplicates());
    assertThat(run(Listeners.state(found))).isEqualTo("runs");
    assertThat(run(Listeners.state(found + "0"))).isEqualTo("gone");
    assertThat(run(Listeners.state("999999999:1"))).isEqualTo("gone");
  }
}
