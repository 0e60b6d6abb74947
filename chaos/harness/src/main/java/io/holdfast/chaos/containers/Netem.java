package io.holdfast.chaos.containers;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;

/**
 * Delays, reorders, duplicates or corrupts packets: with the kernel's netem, or else with {@code
 * shaper.pl} on NFQUEUE. netem affects the packets that a peer sends. The fallback affects those
 * that it receives, because TCP throttles a socket whose outgoing packets are held.
 *
 * @param jitterMillis the standard deviation of the delay
 * @param reorderPercent the packets that are not delayed, and so overtake others
 */
record Netem(
    int delayMillis, int jitterMillis, int reorderPercent, int duplicatePercent, int corruptPercent)
    implements PacketFault {
  /** Leaves every packet alone, for a trial of the kernel. */
  static final Netem HARMLESS = new Netem(0, 0, 0, 0, 0);

  static final Netem REORDER = new Netem(30, 0, 25, 0, 0);
  static final Netem DUPLICATE = new Netem(0, 0, 0, 20, 0);
  static final Netem CORRUPT = new Netem(0, 0, 0, 0, 2);

  private static final Qdisc QDISC = new Qdisc("netem");
  private static final String SHAPER = "/run/shaper";

  static Netem delay(int millis) {
    return new Netem(millis, millis / 3, 0, 0, 0);
  }

  @Override
  public String describe(String peers) {
    return "shapes the traffic of " + peers + ": " + parameters();
  }

  private String parameters() {
    return ((delayMillis > 0 ? " delay " + delayMillis + "ms" : "")
            + (jitterMillis > 0 ? " " + jitterMillis + "ms distribution normal" : "")
            + share("reorder", reorderPercent)
            + share("duplicate", duplicatePercent)
            + share("corrupt", corruptPercent))
        .strip();
  }

  private static String share(String name, int percent) {
    return percent > 0 ? " " + name + " " + percent + "%" : "";
  }

  @Override
  public void inject(Network network) throws IOException, InterruptedException {
    try {
      QDISC.install(network, parameters());
    } catch (IOException noNetem) {
      try {
        startShaper(network);
      } catch (IOException noQueue) {
        throw new IOException(noNetem.getMessage() + "; and " + noQueue.getMessage(), noQueue);
      }
    }
  }

  /** With {@code --queue-bypass}, packets flow again if the shaper ends. */
  private void startShaper(Network network) throws IOException, InterruptedException {
    try (InputStream in = Objects.requireNonNull(Netem.class.getResourceAsStream("shaper.pl"))) {
      String program = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      network.run(
          "mkdir -p %1$s; cd %1$s; touch on; cat >shaper.pl <<'END'\n%2$s\nEND"
              .formatted(SHAPER, program));
    }
    network.run(
        "perl %1$s/shaper.pl %1$s %2$s %3$s %4$s %5$s %6$s"
            .formatted(
                SHAPER,
                delayMillis,
                jitterMillis,
                reorderPercent,
                duplicatePercent,
                corruptPercent));
    network.run(
        "iptables -w -A " + ContainerLinks.SHAPE + " -j NFQUEUE --queue-num 1 --queue-bypass");
  }

  @Override
  public Effect effect(Network network) throws IOException, InterruptedException {
    Optional<Effect> ofKernel = QDISC.effect(network);
    if (ofKernel.isPresent()) {
      return ofKernel.get();
    }
    String count =
        network.run(
            "cd "
                + SHAPER
                + "; if flock -n lock true; then echo the shaper has ended; cat errors; exit 1; fi"
                + "; cat count");
    return new Effect(Long.parseLong(count), "incoming packets affected on NFQUEUE");
  }

  @Override
  public void heal(Network network) throws IOException, InterruptedException {
    QDISC.remove(network);
    network.run(
        "if [ -e %1$s/on ]; then iptables -w -F %2$s; rm %1$s/on; flock %1$s/lock true; fi"
            .formatted(SHAPER, ContainerLinks.SHAPE));
  }
}
