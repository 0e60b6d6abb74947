package io.holdfast.chaos.judge;

import io.holdfast.chaos.history.Figures;
import io.holdfast.chaos.hold.FaultHolds;
import io.holdfast.chaos.hold.HoldEvidence;
import io.holdfast.chaos.hold.HoldEvidence.Fate;
import io.holdfast.chaos.hold.HoldKind;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.pages.Html;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks in a history for operations that tried a promise across a fault, and passed the checks.
 *
 * <p>Each promise needs this evidence:
 *
 * <ul>
 *   <li>{@code exclusion}: A rival was refused before and after the fault, while the holder relied
 *       on the lock.
 *   <li>{@code shared}, {@code semaphores}: The same happened with a shared hold, or with all
 *       permits of a semaphore.
 *   <li>{@code leases}: A lease with the ordinary TTL was renewed or expired during the fault, and
 *       its rival did not get the lock early.
 *   <li>{@code connections}: The holder died or reported its loss, and its rival then got the lock.
 *       That also tries the kind of the hold.
 *   <li>{@code tokens}: The same lock was granted before and after the fault.
 *   <li>{@code reads}: A lock that was granted before the fault was read after it. If faults of its
 *       kind changed the leader, a {@linkplain SceneTrials scene} was played at such a change.
 *   <li>{@code fairness}: A queue of the workload {@code fifo} waited during the fault, and was
 *       then served.
 *   <li>{@code periods}: A period succeeded before the fault, and a host was told <em>done</em>
 *       after it. Only runs of the workload {@code once-per-period} list this promise.
 * </ul>
 */
final class Trials {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final History history;
  private final RunRecord run;
  private final Function<String, Optional<Judged>> passed;
  private final SceneTrials scenes;
  private final Map<HoldKind, HoldEvidence> holds = new EnumMap<>(HoldKind.class);

  /**
   * @param why what was tried, or why nothing was
   * @param evidence the file with the checked operations; null if nothing was tried
   * @param lock their key in that file
   */
  record Trial(String why, @Nullable String evidence, @Nullable String lock) {
    static Trial none(String why) {
      return new Trial(why, null, null);
    }
  }

  /**
   * @param passed the verdict in which a key has passed
   */
  Trials(History history, RunRecord run, Function<String, Optional<Judged>> passed) {
    this.history = history;
    this.run = run;
    this.passed = passed;
    this.scenes = new SceneTrials(history, run);
    for (HoldKind kind : HoldKind.values()) {
      holds.put(kind, new HoldEvidence(history, kind));
    }
  }

  /**
   * @param fault one that counts; null for the time before the first fault
   */
  Trial of(Promise promise, @Nullable Fault fault) {
    return switch (promise) {
      case EXCLUSION -> hold(HoldKind.EXCLUSIVE, fault);
      case LEASES -> lease(fault);
      case CONNECTIONS ->
          fault == null
              ? Trial.none("only a fault breaks a connection")
              : handover(HoldKind.EXCLUSIVE, fault);
      case SHARED -> hold(HoldKind.SHARED, fault);
      case SEMAPHORES -> hold(HoldKind.PERMITS, fault);
      case TOKENS -> tokens(fault);
      case READS -> reads(fault);
      case FAIRNESS -> queue(fault);
      case PERIODS -> periods(fault);
      case OTHER -> Trial.none("this column lists only violations");
    };
  }

  /** Whether a rival got this lock of an exclusive hold while the holder relied on it. */
  boolean wasTaken(String lock) {
    return Objects.requireNonNull(holds.get(HoldKind.EXCLUSIVE)).wasTaken(lock);
  }

  private Optional<String> heldLock(HoldKind kind, @Nullable Fault fault) {
    String hold = fault == null ? FaultHolds.FIRST : exposure(fault).hold();
    return Optional.ofNullable(hold)
        .flatMap(Objects.requireNonNull(holds.get(kind))::contendedLock);
  }

  private static Exposure exposure(Fault fault) {
    return Objects.requireNonNullElse(fault.exposure(), Exposure.NONE);
  }

  private Trial hold(HoldKind kind, @Nullable Fault fault) {
    if (run.simulated()) {
      return Trial.none("a simulation adds no holder and no rival; its own invariants apply");
    }
    if (!HoldKind.of(run.settings().workloads()).contains(kind)) {
      return without(kind.workload());
    }
    Optional<String> lock = heldLock(kind, fault);
    if (lock.isEmpty()) {
      return Trial.none("no contended hold was in place");
    }
    if (fault == null) {
      return checked(lock.get(), "a rival was refused %s while it was held");
    }
    Fate fate =
        Objects.requireNonNull(holds.get(kind))
            .fate(String.valueOf(exposure(fault).hold()), fault.startMillis(), fault.stopMillis());
    return switch (fate) {
      case NOT_CONTENDED -> Trial.none("no contended hold was in place");
      case NOT_ANSWERED -> Trial.none("the service did not answer the rival in time after it");
      case LAPSED -> Trial.none(Counting.lapsed(exposure(fault)));
      case DISCONNECTED -> handover(kind, fault);
      case CAPPED -> Trial.none(Counting.CAPPED);
      case TAKEN -> Trial.none("the rival got the lock at another time during this hold");
      case KEPT -> checked(lock.get(), "a rival was refused %s before and after " + named(fault));
    };
  }

  /**
   * The first hold has the ordinary TTL itself. No fault threatens the long TTL of the others, but
   * a run of an earlier version has no other evidence, and keeps its cells.
   */
  private Trial lease(@Nullable Fault fault) {
    if (fault == null || run.simulated() || !run.setup().leaseChecks()) {
      return hold(HoldKind.EXCLUSIVE, fault);
    }
    HoldEvidence evidence = Objects.requireNonNull(holds.get(HoldKind.EXCLUSIVE));
    Optional<String> lock =
        Optional.ofNullable(exposure(fault).hold())
            .flatMap(hold -> evidence.ordinaryLock(hold, fault.startMillis()));
    if (lock.isEmpty()) {
      return Trial.none("no holder with the ordinary TTL was in place");
    }
    String during = " during " + named(fault) + ", and no rival got the lock early";
    return switch (evidence.threat(lock.get(), fault.startMillis(), fault.stopMillis())) {
      case TAKEN -> Trial.none("the rival got the lock at another time during this hold");
      case NOT_ANSWERED -> Trial.none("the service did not answer the rival in time after it");
      case NONE -> Trial.none("it ended before the lease was renewed or expired");
      case EXPIRED -> checked(lock.get(), "the lease of %s expired" + during);
      case RENEWED -> checked(lock.get(), "the lease of %s was renewed" + during);
    };
  }

  private Trial handover(HoldKind kind, Fault fault) {
    // Several faults may share a hold. Its loss belongs to the last that began before it.
    long nextMillis =
        run.faults().stream()
            .mapToLong(Fault::startMillis)
            .filter(it -> it > fault.startMillis())
            .min()
            .orElse(Long.MAX_VALUE);
    HoldEvidence evidence = Objects.requireNonNull(holds.get(kind));
    Optional<String> lock =
        heldLock(kind, fault)
            .filter(it -> evidence.isDisconnectedBetween(it, fault.startMillis(), nextMillis));
    if (lock.isEmpty()) {
      return Trial.none("it broke no holder's connection");
    }
    return evidence.hasSuccessor(lock.get())
        ? checked(
            lock.get(),
            "the hold of %s ended with its connection in "
                + named(fault)
                + ", and a rival then got the lock")
        : Trial.none("the holder lost its connection, but no rival got the lock");
  }

  private Trial tokens(@Nullable Fault fault) {
    if (fault == null) {
      return first(
          keys(),
          key -> grants(key).filter(it -> it.returnedNanos() < calmNanos()).limit(2).count() == 2,
          "successive grants of %s had increasing tokens",
          "no lock was granted twice before the first fault");
    }
    return first(
        run.simulated()
            ? keys()
            : heldLock(HoldKind.EXCLUSIVE, fault).map(HoldEvidence::probeOf).stream(),
        key ->
            grants(key).anyMatch(it -> it.returnedNanos() < startNanos(fault))
                && grants(key).anyMatch(it -> it.invokedNanos() >= stopNanos(fault)),
        "the token of %s increased across " + named(fault),
        "no lock was granted both before and after it");
  }

  private Trial reads(@Nullable Fault fault) {
    Stream<String> keys = run.simulated() ? keys() : heldLock(HoldKind.EXCLUSIVE, fault).stream();
    if (fault == null) {
      return first(
          keys,
          key -> successes(key, "read").anyMatch(it -> it.returnedNanos() < calmNanos()),
          "%s was read correctly",
          "no read succeeded before the first fault");
    }
    if (scenes.isNeeded(fault.nemesis())) {
      return scenes
          .readLocks(fault)
          .map(it -> scene(it, fault))
          .orElseGet(() -> Trial.none(scenes.whyNot(fault.nemesis())));
    }
    return first(
        keys,
        key ->
            grants(key).anyMatch(it -> it.returnedNanos() < startNanos(fault))
                && successes(key, "read").anyMatch(it -> it.invokedNanos() >= stopNanos(fault)),
        "%s, granted before " + named(fault) + ", was read correctly after it",
        "no read succeeded after it");
  }

  private Trial scene(List<String> locks, Fault fault) {
    String what = "the peers were asked about %s around " + named(fault) + ", and none was stale";
    Trial last = checked(locks.get(1), what.replace("%s", String.join(" and ", locks)));
    Trial first = checked(locks.get(0), last.why());
    return last.evidence() == null ? last : first;
  }

  /** Each key of the workload is one queue. */
  private Trial queue(@Nullable Fault fault) {
    if (!run.settings().workloads().contains(Promise.FIFO)) {
      return without(Promise.FIFO);
    }
    long from = fault == null ? 0 : startNanos(fault);
    long to = fault == null ? calmNanos() : stopNanos(fault);
    return first(
        keys().filter(key -> key.startsWith(Promise.FIFO + "/")),
        key -> {
          List<Operation> joins = successes(key, "join").toList();
          List<Operation> served = successes(key, "grant").toList();
          return joins.size() > 1
              && served.size() > 1
              && joins.get(1).returnedNanos() < to
              && served.get(served.size() - 1).returnedNanos() > from;
        },
        "the clients that waited for %s "
            + (fault == null ? "" : "during " + named(fault) + " ")
            + "were served in order",
        "no queue of two clients waited "
            + (fault == null ? "before the first fault" : "during it")
            + " and was served");
  }

  /** Each key of the workload is one job. */
  private Trial periods(@Nullable Fault fault) {
    long before = fault == null ? calmNanos() : startNanos(fault);
    Predicate<Operation> isLater =
        it -> fault == null ? it.returnedNanos() < before : it.invokedNanos() >= stopNanos(fault);
    return first(
        history.keys().stream().filter(key -> key.startsWith(Promise.ONCE_PER_PERIOD + "/")),
        key -> {
          Set<Object> succeeded =
              successes(key, "end")
                  .filter(it -> it.returnedNanos() < before)
                  .flatMap(it -> periodOf(it.input(), "outcome", "succeeded"))
                  .collect(Collectors.toSet());
          return successes(key, "start")
              .filter(isLater)
              .flatMap(it -> periodOf(it.output(), "answer", "done"))
              .anyMatch(succeeded::contains);
        },
        fault == null
            ? "a period of %s was done after its success"
            : "a period of %s that succeeded before " + named(fault) + " was done after it",
        fault == null
            ? "no period succeeded and was asked for again before the first fault"
            : "no period succeeded before it and was asked for again after it");
  }

  private static Stream<Object> periodOf(@Nullable Object value, String field, String word) {
    return value instanceof Map<?, ?> fields && word.equals(fields.get(field))
        ? Stream.ofNullable(fields.get("period"))
        : Stream.empty();
  }

  private static Trial without(String workload) {
    return Trial.none("it needs the workload " + workload);
  }

  private Trial first(Stream<String> keys, Predicate<String> tried, String what, String whyNot) {
    Trial found = Trial.none(whyNot);
    for (String key : keys.toList()) {
      if (found.evidence() == null && tried.test(key)) {
        found = checked(key, what);
      }
    }
    return found;
  }

  /**
   * @param what has a place for the key
   */
  private Trial checked(String key, String what) {
    if (Objects.requireNonNull(holds.get(HoldKind.EXCLUSIVE)).isCapped(key)) {
      return Trial.none(Counting.CAPPED);
    }
    return passed
        .apply(key)
        .map(
            it ->
                new Trial(
                    what.replace("%s", key),
                    Objects.requireNonNullElse(it.page(), it.history()),
                    key))
        .orElse(Trial.none("its lock has another violation, or its check did not finish"));
  }

  /** The keys of the lock models, and the queues. */
  private Stream<String> keys() {
    return history.keys().stream()
        .filter(
            key ->
                key.startsWith(Promise.FIFO + "/")
                    || passed.apply(key).filter(it -> it.rule().endsWith("-lock")).isPresent());
  }

  private Stream<Operation> grants(String key) {
    return successes(key)
        .filter(it -> !it.function().equals("grant") && Figures.isUncachedGrant(history, it.id()));
  }

  private Stream<Operation> successes(String key, String function) {
    return successes(key).filter(it -> it.function().equals(function));
  }

  private Stream<Operation> successes(String key) {
    return Arrays.stream(history.operationsOfKey(history.keys().indexOf(key)))
        .filter(id -> history.outcome(id) == Outcome.OK)
        .mapToObj(history::operation);
  }

  private long calmNanos() {
    return run.faults().stream().mapToLong(Trials::startNanos).min().orElse(Long.MAX_VALUE);
  }

  /** The end of the millisecond in which it began. */
  private static long startNanos(Fault fault) {
    return (fault.startMillis() + 1) * NANOS_PER_MILLI;
  }

  private static long stopNanos(Fault fault) {
    return fault.stopMillis() * NANOS_PER_MILLI;
  }

  private static String named(Fault fault) {
    return "the " + fault.nemesis() + " at " + Html.time(fault.startMillis());
  }
}
