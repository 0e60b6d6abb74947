package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.pages.Html;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The one deadline for recovery. While no fault is active, every peer must become ready and the
 * service must grant a lock, within a limit from the end of the last fault. Meanwhile it starts the
 * peers that stay down, and resumes paused ones. In a run that leaves the cluster alone, it demands
 * nothing before an exit or the healing.
 *
 * <p>Thread-safe. One thread calls {@link #check}.
 */
final class Recovery {
  /** The check that its findings name. */
  static final String CHECK = "recovery";

  /** The workloads may all wait for locks that are rightly held, so it then asks for a free one. */
  private static final long PROBE_AFTER_MILLIS = 5_000;

  /** This long without a grant is an outage, also after a recovery. */
  private static final long OUTAGE_MILLIS = 10_000;

  /** A supervisor gets this long to restart a server. */
  private static final long RESTART_AFTER_MILLIS = 5_000;

  /** After such a gap between two checks, as on a suspended machine, the service gets this long. */
  private static final long STALL_MILLIS = 30_000;

  private static final long NEVER = -1;

  /** The grants of the service. */
  interface Grants {
    /** When the last one was; negative if there was none, or if the run needs none. */
    long lastMillis();

    /** Asks for a lock that nobody holds, unless such a request is in flight. Does not wait. */
    void probe();
  }

  /**
   * The deadline has passed, or a fault is still in place.
   *
   * @param violation empty if the harness could not start a peer or undo a fault, so that the
   *     service may not be to blame
   */
  record Failure(String how, Optional<Finding> violation) {}

  private final ClusterUnderTest cluster;
  private final Grants grants;
  private final ServerExits exits;
  private final LongSupplier nowMillis;
  private final LongSupplier limitMillis;
  private final Progress progress;

  /** No fault begins while a peer is being started. */
  private final ReentrantLock restarting = new ReentrantLock();

  private final Set<Integer> unready = new TreeSet<>();
  private final Set<Integer> restarted = new TreeSet<>();
  private final Set<String> remaining = new TreeSet<>();
  private int activeFaults;

  /** Why the harness could not undo a fault; empty while it could. */
  private volatile Optional<String> notUndoneWhy = Optional.empty();

  /** Counts the events after which an earlier look at a peer is worthless. */
  private long epoch;

  private long faultEndMillis = NEVER;
  private long outageMillis;
  private long readyFromMillis;
  private long grantsFromMillis = NEVER;

  // For the checking thread.
  private final Map<Integer, Long> runningMillis = new HashMap<>();
  private final Map<Integer, Long> downMillis = new HashMap<>();
  private final Map<Integer, String> startErrors = new HashMap<>();
  private long announcedMillis = NEVER;
  private long checkedMillis;

  /** The start of the deadline that a stall has extended, and its new end. */
  private long stalledFromMillis = NEVER;

  private long stalledUntilMillis;

  Recovery(
      ClusterUnderTest cluster,
      Grants grants,
      ServerExits exits,
      LongSupplier nowMillis,
      LongSupplier limitMillis,
      Progress progress) {
    this.cluster = cluster;
    this.grants = grants;
    this.exits = exits;
    this.nowMillis = nowMillis;
    this.limitMillis = limitMillis;
    this.progress = progress;
  }

  ServerExits exits() {
    return exits;
  }

  long limitMillis() {
    return limitMillis.getAsLong();
  }

  void faultBegan() throws InterruptedException {
    restarting.lockInterruptibly();
    try {
      synchronized (this) {
        forgetRemainsIfRecovered();
        activeFaults++;
        epoch++;
      }
    } finally {
      restarting.unlock();
    }
  }

  synchronized void faultEnded(Scope scope) {
    activeFaults--;
    epoch++;
    faultEndMillis = nowMillis.getAsLong();
    readyFromMillis = faultEndMillis;
    // The owner of an existing cluster may take it down while only clients get faults.
    if (scope != Scope.CLIENTS) {
      demand();
    }
  }

  /** The harness cannot be sure that it has undone this fault, until the cluster has recovered. */
  synchronized void faultMayRemain(String name) {
    remaining.add(name);
  }

  /** Fails the next check without a violation: what follows would be no fault of the service. */
  void cannotUndo(String fault, String why) {
    notUndoneWhy = Optional.of("the harness could not undo " + fault + ": " + why);
  }

  /** Removes every cut, if the cluster can have any, and returns what went wrong. */
  Optional<String> healLinks() throws InterruptedException {
    try {
      if (cluster.links().unsupportedWhy().isEmpty()) {
        cluster.links().heal();
      }
      return Optional.empty();
    } catch (IOException | RuntimeException e) {
      return Optional.of("the links could not be healed: " + e.getMessage());
    }
  }

  private synchronized void forgetRemainsIfRecovered() {
    if (activeFaults == 0 && isRecovered()) {
      remaining.clear();
    }
  }

  /** Every peer must be seen ready again. A deadline that is running is not extended. */
  synchronized void demand() {
    epoch++;
    if (unready.isEmpty()) {
      readyFromMillis = nowMillis.getAsLong();
    }
    demandGrants();
    unready.addAll(cluster.peers());
  }

  /** From now on, the service must grant locks whenever no fault is active. */
  synchronized void demandGrants() {
    if (grantsFromMillis == NEVER) {
      grantsFromMillis = nowMillis.getAsLong();
    }
  }

  boolean hasGrants() {
    return grants.lastMillis() >= 0;
  }

  /** Whether the service owes a grant. If so, the deadline runs whenever no fault is active. */
  synchronized boolean isOutage() {
    long last = grants.lastMillis();
    return grantsFromMillis != NEVER
        && last >= 0
        && (last < faultEndMillis || nowMillis.getAsLong() - last > OUTAGE_MILLIS);
  }

  /** For how long no fault has been active, and no outage has been seen. */
  synchronized long calmMillis() {
    return activeFaults > 0 || isOutage()
        ? 0
        : nowMillis.getAsLong() - Math.max(faultEndMillis, outageMillis);
  }

  synchronized boolean isReady() {
    return unready.isEmpty();
  }

  synchronized boolean isRecovered() {
    return isReady() && !isOutage();
  }

  /** The peers that it has started. */
  synchronized Optional<Fact> restarts() {
    return restarted.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Fact("restarted", "peers " + restarted + " stayed down while no fault was active"));
  }

  /** Looks at the cluster once. */
  Optional<Failure> check() throws InterruptedException {
    if (notUndoneWhy.isPresent()) {
      return notUndoneWhy.map(why -> new Failure(why, Optional.empty()));
    }
    Optional<Failure> failure = checkCalmCluster();
    checkedMillis = nowMillis.getAsLong();
    return failure;
  }

  private Optional<Failure> checkCalmCluster() throws InterruptedException {
    long began;
    synchronized (this) {
      if (activeFaults > 0) {
        downMillis.clear();
        return Optional.empty();
      }
      began = epoch;
    }
    for (int peer : cluster.peers()) {
      look(peer, began);
    }
    Optional<Finding> late;
    synchronized (this) {
      if (activeFaults > 0 || grantsFromMillis == NEVER) {
        return Optional.empty();
      }
      forgetRemainsIfRecovered();
      if (isOutage()) {
        outageMillis = nowMillis.getAsLong();
      }
      long last = grants.lastMillis();
      if (last >= 0
          && nowMillis.getAsLong() - Math.max(last, faultEndMillis) > PROBE_AFTER_MILLIS) {
        grants.probe();
      }
      late = overdue(last);
    }
    return late.map(this::failure);
  }

  private void look(int peer, long began) throws InterruptedException {
    long askedMillis = nowMillis.getAsLong();
    Condition condition = cluster.condition(peer);
    if (condition == Condition.DOWN) {
      noteDown(peer, began);
      return;
    }
    if (condition == Condition.PAUSED) {
      resume(peer, began);
    }
    runningMillis.put(peer, askedMillis);
    downMillis.remove(peer);
    startErrors.remove(peer);
    if (isAwaited(peer) && cluster.isReady(peer)) {
      synchronized (this) {
        if (epoch == began) {
          unready.remove(peer);
        }
      }
    }
  }

  private synchronized boolean isAwaited(int peer) {
    return unready.contains(peer);
  }

  private synchronized boolean isUnchanged(long began) {
    return epoch == began;
  }

  private void noteDown(int peer, long began) throws InterruptedException {
    restarting.lockInterruptibly();
    try {
      if (!isUnchanged(began)) {
        return;
      }
      long now = nowMillis.getAsLong();
      if (!isAwaited(peer)) {
        exits.sawDown(peer, runningMillis.getOrDefault(peer, now));
        demand();
      }
      if (now - downMillis.computeIfAbsent(peer, any -> now) >= RESTART_AFTER_MILLIS) {
        downMillis.remove(peer);
        restart(peer);
      }
    } finally {
      restarting.unlock();
    }
  }

  private void resume(int peer, long began) throws InterruptedException {
    restarting.lockInterruptibly();
    try {
      if (isUnchanged(began)) {
        cluster.resume(peer);
      }
    } catch (IOException | RuntimeException e) {
      faultMayRemain("pause");
    } finally {
      restarting.unlock();
    }
  }

  private void restart(int peer) throws InterruptedException {
    if (!startErrors.containsKey(peer)) {
      progress.say(
          FaultDriver.at(nowMillis.getAsLong()) + "starting peer " + peer + ", which is down");
    }
    try {
      cluster.start(peer);
      synchronized (this) {
        restarted.add(peer);
      }
    } catch (IOException | RuntimeException e) {
      startErrors.put(peer, String.valueOf(e.getMessage()));
    }
  }

  /** What has been missing for longest, if that is too long. */
  private Optional<Finding> overdue(long lastGrantMillis) {
    long now = nowMillis.getAsLong();
    long grantFrom =
        lastGrantMillis < 0
            ? now
            : Math.max(lastGrantMillis, Math.max(faultEndMillis, grantsFromMillis));
    long readyFrom = unready.isEmpty() ? now : readyFromMillis;
    long from = Math.min(grantFrom, readyFrom);
    if (now - from <= OUTAGE_MILLIS) {
      return Optional.empty();
    }
    List<String> parts = new ArrayList<>();
    if (now - grantFrom > OUTAGE_MILLIS) {
      parts.add("no lock was granted for " + Html.seconds(now - grantFrom));
    }
    if (now - readyFrom > OUTAGE_MILLIS) {
      parts.add("peers " + unready + " were not ready for " + Html.seconds(now - readyFrom));
    }
    String what = String.join(", and ", parts) + ", although no fault was active";
    // Only once, because a host that does not respond makes every check slow.
    if (now - checkedMillis > STALL_MILLIS && stalledFromMillis != from) {
      stalledFromMillis = from;
      stalledUntilMillis = now + STALL_MILLIS;
    }
    if (now - from > limitMillis() && now > stalledUntilMillis) {
      String peer = unready.size() == 1 ? unready.iterator().next().toString() : null;
      return Optional.of(new Finding(CHECK, from, now, peer, what));
    }
    if (announcedMillis != from) {
      announcedMillis = from;
      progress.say(FaultDriver.at(now) + what + "; the limit is " + Html.seconds(limitMillis()));
    }
    return Optional.empty();
  }

  private synchronized Failure failure(Finding late) {
    if (!remaining.isEmpty()) {
      return new Failure(
          "the cluster did not recover, but the harness may have failed to undo "
              + String.join(", ", remaining),
          Optional.empty());
    }
    return startErrors.entrySet().stream()
        .findFirst()
        .map(
            it ->
                new Failure(
                    "peer " + it.getKey() + " could not be started: " + it.getValue(),
                    Optional.empty()))
        .orElse(
            new Failure(
                "the cluster did not recover, so the remaining phases were skipped",
                Optional.of(late)));
  }
}
