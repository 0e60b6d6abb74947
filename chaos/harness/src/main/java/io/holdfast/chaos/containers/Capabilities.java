package io.holdfast.chaos.containers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.testcontainers.containers.ContainerState;

/**
 * The faults that this machine allows, found out by trying. Each field says why it is not allowed,
 * or is empty.
 *
 * @param delay delaying, doubling and reordering of packets: the kernel's netem or NFQUEUE
 * @param rate slowing a link down: the kernel's token bucket filter
 * @param loss losing packets by chance: the packet filter's statistic module
 * @param reset breaking connections: the kernel's destruction of sockets, for {@code ss -K}
 * @param remount mounting a peer's disk again, which a security module may forbid
 */
record Capabilities(
    Optional<String> delay,
    Optional<String> rate,
    Optional<String> loss,
    Optional<String> reset,
    Optional<String> remount) {
  private static final Optional<String> NOT_PROBED = Optional.of("the cluster was not started");

  /** The capabilities of a cluster that was not started. */
  static final Capabilities NONE =
      new Capabilities(NOT_PROBED, NOT_PROBED, NOT_PROBED, NOT_PROBED, NOT_PROBED);

  /**
   * Breaks a connection to a listener of its own, because a reset is a fault that the service may
   * not survive. Without kernel support, ss succeeds and lists nothing.
   */
  private static final String RESET =
      """
      perl -MIO::Socket::INET -e '
        $listener = IO::Socket::INET->new(Listen => 1, LocalAddr => "127.0.0.1") or die "$!\\n";
        $client = IO::Socket::INET->new("127.0.0.1:" . $listener->sockport) or die "$!\\n";
        $own = "127.0.0.1:" . $client->sockport;
        `ss -HtnK state established src $own` or die "ss -K broke no connection\\n"'
      """;

  /** Probes beside a peer that is ready. */
  static Capabilities probe(DockerEngine engine, PeerContainers peer, Optional<String> noDiskWhy)
      throws IOException, InterruptedException {
    return new Capabilities(
        noNetemWhy(peer::inNetwork),
        qdisc(engine, peer, "tbf rate 1gbit burst 1mb latency 1s"),
        whyNot(
            engine,
            peer.holder(),
            "iptables -w -A CHAOS-LOSS -m statistic --mode random --probability 0.5 -j RETURN"
                + " && iptables -w -F CHAOS-LOSS"),
        whyNot(engine, peer.holder(), RESET),
        noDiskWhy.isPresent() ? noDiskWhy : whyNot(engine, peer.disk(), "mount -o remount /data"));
  }

  static Optional<String> noNetemWhy(PacketFault.Network network)
      throws IOException, InterruptedException {
    try {
      Netem.HARMLESS.inject(network);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          "this machine's kernel has neither netem nor NFQUEUE: "
              + oneLine(String.valueOf(e.getMessage())));
    } finally {
      Netem.HARMLESS.heal(network);
    }
  }

  private static Optional<String> qdisc(DockerEngine engine, PeerContainers peer, String what)
      throws IOException, InterruptedException {
    return whyNot(
        engine, peer.holder(), "tc qdisc add dev lo root " + what + " && tc qdisc del dev lo root");
  }

  private static Optional<String> whyNot(DockerEngine engine, ContainerState where, String command)
      throws IOException, InterruptedException {
    DockerEngine.Output tried = engine.run(where, "bash", "-c", command);
    return tried.succeeded()
        ? Optional.empty()
        : Optional.of("this machine's kernel does not allow it: " + oneLine(tried.output()));
  }

  private static String oneLine(String text) {
    return String.join(" ", text.lines().map(String::strip).toList());
  }

  /** For the report. */
  String describe() {
    List<String> words = new ArrayList<>();
    add(words, "packet delay", delay);
    add(words, "slow links", rate);
    add(words, "packet loss", loss);
    add(words, "connection resets", reset);
    add(words, "read-only disks", remount);

    return String.join("; ", words);
  }

  private static void add(List<String> words, String what, Optional<String> whyNot) {
    words.add(what + ": " + whyNot.orElse("yes"));
  }
}
