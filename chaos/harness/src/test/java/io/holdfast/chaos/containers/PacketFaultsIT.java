package io.holdfast.chaos.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.chaos.containers.PacketFault.Network;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Targets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The harness injects, verifies and heals each packet fault on a real kernel, with and without
 * netem. A probe measures what happens to datagrams on their way to the peer and back. The bounds
 * are at least five standard deviations wide.
 */
@Tag("nightly")
@Tag("slow")
class PacketFaultsIT {
  private static final Targets PEER = new Targets(Targets.Kind.ONE, List.of(1), 0);

  @TempDir static Path directory;
  private static GuestKernel kernel;
  private static Path probe;

  private final Network peer =
      script -> kernel.run("nsenter --net=/run/netns/peer sh -e " + kernel.file(script));

  private int sent = 1_000;

  enum Means {
    NETEM,
    NFQUEUE
  }

  private record Echo(int number, int sentMillis, int backMillis) {}

  private record Measured(
      long lost,
      long doubled,
      long overtaken,
      long badChecksums,
      int medianMillis,
      int lastMillis) {}

  @BeforeEach
  void boot() throws Exception {
    assumeTrue(
        Files.exists(GuestKernel.PROGRAM),
        "User-mode Linux (apt install user-mode-linux kmod iproute2 iptables)");
    if (kernel != null) {
      return;
    }
    kernel = new GuestKernel(directory);
    try (InputStream in = PacketFaultsIT.class.getResourceAsStream("probe.pl")) {
      probe = kernel.file(new String(in.readAllBytes(), UTF_8));
    }
    // Without ARP, so that only the probe's packets meet the fault.
    kernel.run(
        """
        ip netns add peer
        ip link add wire address 02:00:00:00:00:01 type veth peer eth0 address 02:00:00:00:00:02 netns peer
        ip address add 10.0.0.1/24 dev wire
        ip link set wire up
        ip neighbour add 10.0.0.2 lladdr 02:00:00:00:00:02 dev wire
        """);
    peer.run(
        """
        ip address add 10.0.0.2/24 dev eth0
        ip link set eth0 up
        ip link set lo up
        ip neighbour add 10.0.0.1 lladdr 02:00:00:00:00:01 dev eth0
        """);
    peer.run("perl " + probe + " echo");
    ContainerLinks.prepare(peer, List.of("10.0.0.1"));
  }

  @AfterAll
  static void halt() {
    if (kernel != null) {
      kernel.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void delayHoldsPacketsBackAndLosesNone(Means means) throws Exception {
    sent = 100; // More would queue up in the slow guest, and be late without the fault.
    Measured seen = under(Netem.delay(240), means);

    assertThat(seen.medianMillis()).isGreaterThan(185);
    assertThat(seen.overtaken()).as("by jitter").isPositive();
    assertThat(List.of(seen.lost(), seen.doubled())).containsOnly(0L);
  }

  @ParameterizedTest
  @EnumSource
  void reorderLetsPacketsOvertakeAndLosesNone(Means means) throws Exception {
    Measured seen = under(Netem.REORDER, means);

    assertThat(seen.overtaken()).isBetween(50L, 320L);
    assertThat(List.of(seen.lost(), seen.doubled())).containsOnly(0L);
  }

  @ParameterizedTest
  @EnumSource
  void duplicateDeliversAFifthTwice(Means means) throws Exception {
    Measured seen = under(Netem.DUPLICATE, means);

    assertThat(seen.doubled()).isBetween(135L, 265L);
    assertThat(seen.lost()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void corruptFlipsBitsThatTheChecksumReveals(Means means) throws Exception {
    Measured seen = under(Netem.CORRUPT, means);

    assertThat(seen.lost()).isBetween(1L, 50L);
    assertThat(seen.badChecksums()).isBetween(1L, seen.lost());
  }

  @Test
  void lossDropsItsShare() throws Exception {
    assertThat(under(new NetworkFaults.Loss(0.3), "dropped").lost()).isBetween(225L, 375L);
  }

  @Test
  void slowNetworkKeepsToItsRate() throws Exception {
    Measured seen = under(new NetworkFaults.Rate(128), "tbf");

    // Each datagram has 8 kbit, and the burst lets two more pass.
    assertThat(sent - seen.lost()).isBetween(1L, 2 + seen.lastMillis() * 128L / 8_000);
  }

  @ParameterizedTest
  @EnumSource
  void injectionThatFailsAtTheSecondPeerLeavesTheFirstHealthy(Means means) throws Exception {
    use(means);
    Targets both = new Targets(Targets.Kind.ALL, List.of(1, 2), 0);
    Network gone = script -> kernel.run("echo no such container; false");

    assertThatThrownBy(
            () -> NetworkFaults.inject(Netem.DUPLICATE, both, it -> it == 1 ? peer : gone))
        .hasMessageContaining("no such container");
    assertHealthy();
  }

  @Test
  void shaperThatDiesLetsPacketsPassAndFailsTheFault() throws Exception {
    use(Means.NFQUEUE);
    Made made = NetworkFaults.inject(Netem.delay(240), PEER, it -> peer);

    peer.run(
        "kill -9 $(grep -l 'shaper[.]pl' /proc/[0-9]*/cmdline | cut -d/ -f3); flock /run/shaper/lock true");

    assertHealthy();
    assertThatThrownBy(made::verify).hasMessageContaining("the shaper has ended");
    made.heal();
  }

  @Test
  void kernelWithNeitherSaysSo() throws Exception {
    kernel.lack("sch_netem", "nfnetlink_queue");

    assertThat(Capabilities.noNetemWhy(peer).orElseThrow())
        .contains("qdisc kind is unknown", "no NFQUEUE");
    assertHealthy();
  }

  private void use(Means means) throws Exception {
    kernel.lack(means == Means.NETEM ? new String[0] : new String[] {"sch_netem"});
    assertThat(Capabilities.noNetemWhy(peer)).isEmpty();
  }

  private Measured under(Netem fault, Means means) throws Exception {
    use(means);
    return under(fault, means.name());
  }

  private Measured under(PacketFault fault, String proof) throws Exception {
    Made made = NetworkFaults.inject(fault, PEER, it -> peer);
    Measured seen;
    try {
      seen = measure();
      System.out.println(made.description() + "; " + made.verify() + "; " + seen);
      assertThat(made.verify()).containsIgnoringCase(proof);
    } finally {
      made.heal();
    }
    assertHealthy();
    return seen;
  }

  /** A delay would show too, because its jitter changes the order. */
  private void assertHealthy() throws Exception {
    Measured seen = measure();
    System.out.println("healed: " + seen);
    assertThat(List.of(seen.lost(), seen.doubled(), seen.overtaken(), seen.badChecksums()))
        .containsOnly(0L);
  }

  private Measured measure() throws Exception {
    long badBefore = badChecksums();
    List<Echo> echoes =
        kernel
            .run("perl " + probe + " 10.0.0.2 " + sent)
            .lines()
            .map(line -> line.split(" ", -1))
            .map(
                it ->
                    new Echo(
                        Integer.parseInt(it[0]), Integer.parseInt(it[1]), Integer.parseInt(it[2])))
            .toList();
    assertThat(echoes)
        .as("no program gets damaged data")
        .isNotEmpty()
        .allMatch(it -> it.number() >= 0);
    long distinct = echoes.stream().map(Echo::number).distinct().count();
    return new Measured(
        sent - distinct,
        echoes.size() - distinct,
        IntStream.range(1, echoes.size())
            .filter(at -> echoes.get(at).number() < echoes.get(at - 1).number())
            .count(),
        badChecksums() - badBefore,
        echoes.stream()
            .mapToInt(it -> it.backMillis() - it.sentMillis())
            .sorted()
            .toArray()[echoes.size() / 2],
        echoes.get(echoes.size() - 1).backMillis());
  }

  private long badChecksums() throws IOException, InterruptedException {
    String script = "awk '/^Udp: [0-9]/ { print $8 }' /proc/net/snmp";
    return Long.parseLong(kernel.run(script)) + Long.parseLong(peer.run(script));
  }
}
