package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.report.Captions;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.pages.Html;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The server processes that ended although the harness did not end them. Each is a violation,
 * unless a fault that may end servers hit that peer, or the system ends by design. Under a fault
 * that does not say which servers it ends, any other exit makes the run unknown. Thread-safe.
 *
 * <p>A {@code Nemesis} hits the peers that it reserves or passes to {@code Targets.endanger}, and
 * otherwise all. In a container whose server is not process 1, the process that listens on the port
 * is polled every 2 s, which needs {@code sh}; on a host, every 1 to 5 s and before each kill.
 * Several exits between two polls count as one. A {@code start} that fails is an exit if the
 * command ended by a signal, or has worked before in the run.
 *
 * <p>Polling cannot tell a server that daemonizes from one that crashes as it starts and that
 * systemd restarts. So once per start, before the peer is ready, its process may be replaced by one
 * of another session. That is a violation only if the record of new processes shows an exit. This
 * record takes a sample every 20 ms for about 10 s. It misses a server that lives for less than
 * that step, one whose supervisor starts a wrapper that does not {@code exec} it, and what happens
 * in a container before the record begins.
 */
final class ServerExits {
  /** The check that its findings name. */
  static final String CHECK = "server-exit";

  /** A server may take this long after the end of a fault to exit because of it. */
  private static final long AFTERMATH_MILLIS = 10_000;

  /** A crash loop would bury the other findings. */
  private static final int LISTED_PER_PEER_MAX = 3;

  private static final String UNDECLARED =
      "a server that NAME did not hit ended under it, which may be a crash; name NAME in"
          + " \"mayExit\" if it may end any server, or give it \"endsServers\": true if only the one"
          + " that it hits";

  /** The time of one fault. */
  final class Window {
    private final Nemesis nemesis;
    private final IntPredicate mayHit;
    private final long fromMillis = nowMillis.getAsLong();
    private volatile long untilMillis = Long.MAX_VALUE;

    private Window(Nemesis nemesis, IntPredicate mayHit) {
      this.nemesis = nemesis;
      this.mayHit = mayHit;
    }

    void close() {
      untilMillis = nowMillis.getAsLong() + AFTERMATH_MILLIS;
    }

    private boolean mayEnd(int peer) {
      return nemesis.mayEndServers() && mayHit.test(peer);
    }
  }

  private final Predicate<List<String>> isByDesign;
  private final LongSupplier nowMillis;
  private final Progress progress;
  private final List<Window> windows = new ArrayList<>();
  private final List<Finding> violations = new ArrayList<>();

  /**
   * @param what the peer and its excuse
   * @param undeclared the fault of that excuse, if it does not say whether it can cause an exit
   */
  private record Kind(String what, Optional<String> undeclared) {}

  private final Map<Kind, Integer> counts = new TreeMap<>(Comparator.comparing(Kind::what));

  /** By peer. */
  private final Map<Integer, Long> lastMillis = new TreeMap<>();

  private volatile Optional<String> unfollowedWhy = Optional.empty();
  private volatile Supplier<Optional<String>> unseen = Optional::empty;

  /**
   * @param isByDesign as {@code SystemUnderTest.mayExit}
   */
  ServerExits(Predicate<List<String>> isByDesign, LongSupplier nowMillis, Progress progress) {
    this.isByDesign = isByDesign;
    this.nowMillis = nowMillis;
    this.progress = progress;
  }

  /**
   * @param then runs after each exit
   */
  void follow(ClusterUnderTest cluster, Runnable then) throws InterruptedException {
    unseen = cluster::unseenExits;
    unfollowedWhy =
        cluster.followExits(
            exit -> {
              if (exit.mayHaveDaemonized()) {
                countReplaced(exit.peer(), onRunClock(exit.goneNanos()));
                return;
              }
              long gone = onRunClock(exit.goneNanos());
              long unseenMillis = (exit.goneNanos() - exit.aliveNanos()) / 1_000_000;
              add(exit.peer(), Math.max(0, gone - unseenMillis), gone, exit.how(), exit.log());
              then.run();
            });
  }

  private synchronized void countReplaced(int peer, long goneMillis) {
    String what = " was replaced before it was ready, by daemonizing or after a crash";
    counts.merge(new Kind("peer " + peer + what, Optional.empty()), 1, Integer::sum);
    progress.say(FaultDriver.at(goneMillis) + "peer " + peer + what);
  }

  private long onRunClock(long nanos) {
    return Math.max(0, nowMillis.getAsLong() - (System.nanoTime() - nanos) / 1_000_000);
  }

  /** A peer that had recovered is down, and no fault has been active since. */
  void sawDown(int peer, long aliveMillis) {
    if (unfollowedWhy.isPresent()) {
      add(peer, aliveMillis, nowMillis.getAsLong(), "its process is down", "");
    }
  }

  /**
   * @param mayHit the fault's peers, as far as they are known
   */
  synchronized Window open(Nemesis nemesis, IntPredicate mayHit) {
    Window window = new Window(nemesis, mayHit);
    windows.add(window);
    return window;
  }

  synchronized void add(int peer, long aliveMillis, long goneMillis, String how, String log) {
    lastMillis.put(peer, goneMillis);
    List<Window> met =
        windows.stream()
            .filter(it -> it.fromMillis <= goneMillis && aliveMillis <= it.untilMillis)
            .toList();
    Optional<String> excuse =
        met.stream()
            .filter(it -> it.mayEnd(peer))
            .findFirst()
            .map(it -> "under " + it.nemesis.name() + ", which may end a server");
    if (excuse.isEmpty() && isByDesign.test(met.stream().map(it -> it.nemesis.name()).toList())) {
      excuse = Optional.of("by design");
    }
    Optional<String> undeclared = Optional.empty();
    if (excuse.isEmpty()) {
      undeclared =
          met.stream()
              .filter(it -> !it.nemesis.declaresExits())
              .findFirst()
              .map(it -> it.nemesis.name());
      excuse = undeclared.map(name -> "under " + name + ", which hit another peer");
    }
    Kind kind = new Kind("peer " + peer + " " + excuse.orElse("by itself"), undeclared);
    int count = counts.merge(kind, 1, Integer::sum);
    String what = "peer " + peer + " ended " + excuse.orElse("by itself");
    progress.say(FaultDriver.at(goneMillis) + what + ": " + how);
    if (excuse.isEmpty() && count <= LISTED_PER_PEER_MAX) {
      String from = Html.time(aliveMillis);
      String when = from.equals(Html.time(goneMillis)) ? "" : " after it was last seen at " + from;
      String quoted = log.isEmpty() ? "" : ". The end of its log:\n" + log;
      violations.add(
          new Finding(
              CHECK,
              aliveMillis,
              goneMillis,
              Integer.toString(peer),
              what + when + ": " + how + quoted));
    }
  }

  /** Whether one of the servers has ended since this time, or may still have been down then. */
  synchronized boolean isAnySince(long millis, IntPredicate peers) {
    return lastMillis.entrySet().stream()
        .anyMatch(it -> peers.test(it.getKey()) && it.getValue() >= millis - AFTERMATH_MILLIS);
  }

  synchronized List<Finding> violations() {
    return List.copyOf(violations);
  }

  /** Why the exits allow no verdict; empty if they do. */
  synchronized Optional<Fact> unexplained() {
    List<String> why =
        counts.keySet().stream()
            .flatMap(it -> it.undeclared().stream())
            .sorted()
            .distinct()
            .map(name -> UNDECLARED.replace("NAME", name))
            .toList();
    return why.isEmpty()
        ? Optional.empty()
        : Optional.of(RunFact.UNEXPLAINED_EXITS.of(String.join("; ", why)));
  }

  synchronized Fact fact() {
    List<String> parts = new ArrayList<>();
    counts.forEach(
        (kind, count) -> parts.add(kind.what() + " (" + Captions.count(count, "time") + ")"));
    unfollowedWhy.ifPresent(why -> parts.add("may go unnoticed: " + why));
    if (parts.isEmpty()) {
      parts.add("none seen that the harness did not cause");
    }
    unseen.get().ifPresent(what -> parts.add("may go unnoticed: " + what));
    return new Fact(RunRecord.EXITS, String.join("; ", parts));
  }
}
