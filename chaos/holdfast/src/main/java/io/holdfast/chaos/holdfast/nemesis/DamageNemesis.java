package io.holdfast.chaos.holdfast.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.chaos.nemesis.Targets.Kind;
import io.holdfast.cli.cluster.Poll;
import io.holdfast.cli.http.Metrics;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Zeroes a sector of the log of peers that have {@code data.heal}. The victim must heal, and must
 * not begin to while the others have no majority. No cluster survives damage to a majority, so the
 * other damaged peers get their sector back in the end.
 */
record DamageNemesis(String name, String description, Others others) implements Nemesis {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** How long peers without a quorum are watched. */
  private static final long WATCH_MILLIS = 2_000;

  /** The sector with the first record of the newest segment. */
  private static final String SECTOR =
      "f=$(ls seg-*.db | tail -n 1); copy() { dd bs=512 count=1 \"$@\" 2>/dev/null; }; ";

  /** An operator deletes the copy after two healings, or the peer would give up on its disk. */
  private static final String DAMAGE =
      SECTOR
          + "for old in damaged-2-*; do rm -f \"$old\"; done; copy if=$f of=sector skip=2048;"
          + " copy if=/dev/zero of=$f seek=2048 conv=notrunc; sync";

  private static final String UNDO = SECTOR + "copy if=sector of=$f seek=2048 conv=notrunc; sync";

  /** What happens to the peers other than the victim. */
  enum Others {
    NOTHING,
    HALF_DOWN,
    HALF_DAMAGED,
    ALL_DAMAGED
  }

  /** When the victim is killed once more. */
  private enum Crash {
    NEVER(""),
    AFTER_START(", and killed it again as it started"),
    AFTER_SETTING_ASIDE(", and killed it again as it rejoined");

    private final String text;

    Crash(String text) {
      this.text = text;
    }
  }

  static List<Nemesis> all() {
    return List.of(
        new DamageNemesis(
            "damage",
            "Damages the log of one peer or the leader, and may kill it while it heals: it must"
                + " vote again automatically.",
            Others.NOTHING),
        new DamageNemesis(
            "damage-while-down",
            "Damages one peer while the others lack a majority: it must heal only once they are"
                + " back.",
            Others.HALF_DOWN),
        new DamageNemesis(
            "damage-majority",
            "Damages a majority: no peer may heal until the damage is undone on all but one.",
            Others.HALF_DAMAGED),
        new DamageNemesis(
            "damage-all",
            "Damages every peer: none may heal or bootstrap until the damage is undone on all but"
                + " one.",
            Others.ALL_DAMAGED));
  }

  @Override
  public Optional<String> unsupportedWhy(ClusterUnderTest given) {
    HoldfastCluster cluster = HoldfastCluster.of(given);
    if (cluster.peers().size() < 3) {
      return Optional.of("a peer heals only if the others are a majority; use three or more");
    }
    return cluster.configured("data.heal").filter(Boolean::parseBoolean).isPresent()
        ? cluster.storesStayWhy()
        : Optional.of("the peers do not heal; use --peer-set data.heal=true");
  }

  /** A peer that finds damage while it runs exits, so that its restart heals it. */
  @Override
  public boolean mayEndServers() {
    return true;
  }

  @Override
  public Injection inject(ClusterUnderTest given, RandomGenerator choices)
      throws InterruptedException {
    HoldfastCluster cluster = HoldfastCluster.of(given);
    Targets target = Targets.draw(cluster, choices, List.of(Kind.ONE, Kind.LEADER));
    int victim = target.peers().get(0);
    List<Integer> rest = new ArrayList<>(Targets.shuffled(cluster.peers(), choices));
    rest.removeAll(target.peers());
    List<Integer> struck =
        switch (others) {
          case NOTHING -> List.of();
          case HALF_DOWN, HALF_DAMAGED -> rest.subList(0, rest.size() / 2);
          case ALL_DAMAGED -> rest;
        };
    List<Integer> damaged = new ArrayList<>(others == Others.HALF_DOWN ? List.of() : struck);
    damaged.add(victim);
    Targets.endanger(choices, damaged);
    Crash crash = Crash.values()[choices.nextInt(Crash.values().length)];
    String besides = others == Others.HALF_DOWN ? " while %s were down" : " and of %s";
    return new Made(
        "damaged the log of "
            + target.describe()
            + (struck.isEmpty() ? "" : besides.formatted("peers " + struck))
            + crash.text,
        Made.Proof.now(name, () -> attack(cluster, victim, struck, damaged, crash)),
        cluster::startStopped);
  }

  private String attack(
      HoldfastCluster cluster, int victim, List<Integer> struck, List<Integer> damaged, Crash crash)
      throws NemesisException, IOException, InterruptedException {
    cluster.kill(victim);
    for (int peer : struck) {
      cluster.kill(peer);
    }
    for (int peer : damaged) {
      cluster.inDataDirectory(peer, DAMAGE);
    }
    String copyBefore = setAside(cluster, victim);
    for (int peer : damaged) {
      cluster.start(peer);
    }
    if (!struck.isEmpty()) {
      requireWaiting(cluster, damaged);
      bringBack(cluster, struck);
    }
    if (crash == Crash.AFTER_SETTING_ASIDE) {
      awaitSetAside(cluster, victim, copyBefore);
    }
    if (crash != Crash.NEVER) {
      cluster.kill(victim);
      cluster.start(victim);
    }
    awaitSetAside(cluster, victim, copyBefore);
    Optional<String> problem = StoreNemesis.whyNotBack(cluster, cluster.peers());
    if (problem.isPresent()) {
      throw new NemesisException(problem.get());
    }
    return (struck.isEmpty() ? "" : "no peer healed without a quorum; then ")
        + "peer %d set its data aside, and all peers are ready and vote".formatted(victim);
  }

  private static void requireWaiting(HoldfastCluster cluster, List<Integer> peers)
      throws NemesisException, IOException, InterruptedException {
    for (int peer : peers) {
      await("peer " + peer + " did not report its damage", () -> isWaiting(cluster, peer));
    }
    TimeUnit.MILLISECONDS.sleep(WATCH_MILLIS);
    for (int peer : peers) {
      if (!isWaiting(cluster, peer)) {
        throw new NemesisException("peer " + peer + " stopped waiting for a quorum");
      }
    }
  }

  private static boolean isWaiting(HoldfastCluster cluster, int peer) {
    return cluster
        .metrics(peer)
        .map(Metrics::new)
        .filter(metrics -> metrics.sum("holdfast_storage_damaged").orElse(0) == 1)
        .isPresent();
  }

  /** All are stopped first, or the first that are back could let the next one heal. */
  private void bringBack(HoldfastCluster cluster, List<Integer> peers)
      throws IOException, InterruptedException {
    if (others != Others.HALF_DOWN) {
      for (int peer : peers) {
        cluster.kill(peer);
        cluster.inDataDirectory(peer, UNDO);
      }
    }
    cluster.startStopped();
  }

  private static String setAside(HoldfastCluster cluster, int peer)
      throws IOException, InterruptedException {
    return cluster.inDataDirectory(peer, "echo damaged-*");
  }

  private static void awaitSetAside(HoldfastCluster cluster, int peer, String before)
      throws NemesisException, IOException, InterruptedException {
    await(
        "peer " + peer + " did not set its data aside",
        () -> !setAside(cluster, peer).equals(before));
  }

  private static void await(String otherwise, Poll.Probe<Boolean, IOException> check)
      throws NemesisException, IOException, InterruptedException {
    if (!Poll.holdsWithin(TIMEOUT, POLL_INTERVAL, check)) {
      throw new NemesisException(otherwise + " within " + TIMEOUT.toSeconds() + " s");
    }
  }
}
