package io.holdfast.chaos.hold;

import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.chaos.workload.ChosenTtl;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** What a history shows of its contended holds. */
public final class HoldEvidence {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The definite errors that do not depend on whether the lock is held. */
  private static final Set<String> NOT_SERVED =
      Set.of(
          "unavailable",
          "Unavailable",
          "client-down",
          "NotConnected",
          "Closed",
          "unsupported",
          "invalid-request",
          "unauthorized");

  /** What became of a hold during a fault, from the least evidence to the most. */
  public enum Fate {
    /** The rival was not refused the lock before the fault. */
    NOT_CONTENDED,
    /** The service did not answer the rival after the fault. */
    NOT_ANSWERED,
    /** The time that the holder's driver claimed was over before the rival's answer. */
    LAPSED,
    /** The hold ended with its connection. */
    DISCONNECTED,
    /** A rival got the lock within that time, but the service ends such a lease as early anyway. */
    CAPPED,
    /** A rival got the lock within that time. */
    TAKEN,
    /** The rival was refused after the fault, within that time. */
    KEPT
  }

  /** What a fault did to a lease with the ordinary TTL. */
  public enum Threat {
    /** A rival got the lock while its holder relied on it. */
    TAKEN,
    /** The service did not answer the rival after the fault. */
    NOT_ANSWERED,
    /** The lease would have outlasted the fault without a renewal, and had none. */
    NONE,
    /** The lease ended during the fault. */
    EXPIRED,
    /** The lease was renewed during the fault. */
    RENEWED
  }

  private final History history;
  private final HoldKind kind;
  private final Map<String, List<Operation>> byLock = new TreeMap<>();
  private final Set<String> capped;

  /** Reads the holds of one kind. */
  public HoldEvidence(History history, HoldKind kind) {
    this.kind = kind;
    this.history = history;
    this.capped = ChosenTtl.cappedLocks(history);
    for (int id = 0; id < history.size(); id++) {
      String key = history.keys().get(history.keyId(id));
      if (key.startsWith(kind.prefix())) {
        byLock.computeIfAbsent(key, none -> new ArrayList<>()).add(history.operation(id));
      }
    }
  }

  /**
   * Whether an acquire that definitely failed was refused by the service. A driver that cannot tell
   * a holder from a waiter reports a busy lock as an error of its own.
   */
  static boolean isRefusal(@Nullable String error) {
    return error == null || !NOT_SERVED.contains(error);
  }

  /** Whether this lock's hold was {@linkplain Fate#CAPPED capped}. Such a lock is not checked. */
  public boolean isCapped(String lock) {
    return capped.contains(lock);
  }

  /** Whether the history has operations of such holds. */
  public boolean isPresent() {
    return !byLock.isEmpty();
  }

  /** Whether any hold was contended: a rival got an answer while the holder relied on the lock. */
  public boolean isAnyContended() {
    return byLock.keySet().stream()
        .filter(lock -> lock.endsWith(ContendedHold.HELD))
        .anyMatch(lock -> isContendedBy(lock, Long.MAX_VALUE));
  }

  /** The lock of the hold with this name that was contended, if it had one. */
  public Optional<String> contendedLock(String hold) {
    return byLock.keySet().stream()
        .filter(lock -> lock.startsWith(kind.prefix(hold)) && lock.endsWith(ContendedHold.HELD))
        .filter(lock -> isContendedBy(lock, Long.MAX_VALUE))
        // An earlier attempt may have lost its lease before the fault.
        .max(Comparator.comparingInt(lock -> on(lock).get(0).id()));
  }

  /** The lock that the rival of a {@linkplain #contendedLock held one} takes around a fault. */
  public static String probeOf(String lock) {
    return lock.substring(0, lock.length() - ContendedHold.HELD.length()) + ContendedHold.PROBE;
  }

  /** What became of the hold with this name. */
  public Fate fate(String hold, long startMillis, long stopMillis) {
    return contendedLock(hold)
        .map(lock -> fateOf(lock, startMillis, stopMillis))
        .orElse(Fate.NOT_CONTENDED);
  }

  private Fate fateOf(String lock, long startMillis, long stopMillis) {
    if (!isContendedBy(lock, (startMillis + 1) * NANOS_PER_MILLI)) {
      return Fate.NOT_CONTENDED;
    }
    Operation grant = grant(lock).orElseThrow();
    long untilNanos = certainUntilNanos(lock, grant);
    List<Operation> answers = answers(lock, grant);
    boolean isDisconnected = disconnection(lock).isPresent();
    if (wasTaken(lock) && !isDisconnected) {
      return isCapped(lock) ? Fate.CAPPED : Fate.TAKEN;
    }
    Optional<Operation> probe =
        on(probeOf(lock)).stream()
            .filter(it -> isGranted(it) && it.invokedNanos() >= stopMillis * NANOS_PER_MILLI)
            .findFirst();
    if (probe.isEmpty()) {
      return Fate.NOT_ANSWERED;
    }
    if (isDisconnected) {
      return Fate.DISCONNECTED;
    }
    List<Operation> later =
        answers.stream().filter(it -> it.invokedNanos() >= probe.get().returnedNanos()).toList();
    if (later.stream().anyMatch(it -> it.returnedNanos() < untilNanos)) {
      return Fate.KEPT;
    }
    boolean released =
        on(lock).stream()
            .filter(it -> isHolders(it, grant, "release") && it.invokedNanos() <= untilNanos)
            // Without leases in the model, an expiry is recorded as a release with no outcome.
            .anyMatch(it -> kind == HoldKind.EXCLUSIVE || it.outcome() == Outcome.OK);
    return released ? Fate.NOT_ANSWERED : Fate.LAPSED;
  }

  private Optional<Operation> disconnection(String lock) {
    Operation grant = grant(lock).orElseThrow();
    return on(lock).stream()
        .filter(it -> isHolders(it, grant, "release"))
        .filter(
            it ->
                Caller.CONNECTION_LOST.equals(history.error(it.id()))
                    || Caller.CLIENT_DIED.equals(history.error(it.id())))
        .findFirst();
  }

  /** Whether the holder of a contended lock died or reported its loss between these times. */
  public boolean isDisconnectedBetween(String lock, long fromMillis, long toMillis) {
    return disconnection(lock)
        .map(it -> it.invokedNanos() / NANOS_PER_MILLI)
        .filter(it -> fromMillis <= it && it < toMillis)
        .isPresent();
  }

  /** Whether a rival ever got this contended lock. */
  public boolean hasSuccessor(String lock) {
    return answers(lock, grant(lock).orElseThrow()).stream().anyMatch(HoldEvidence::isGranted);
  }

  /** The contended lock with the ordinary TTL that a holder relied on when a fault began. */
  public Optional<String> ordinaryLock(String hold, long startMillis) {
    long startNanos = (startMillis + 1) * NANOS_PER_MILLI;
    String prefix = kind.prefix(OrdinaryHold.nameBeside(hold));
    return byLock.keySet().stream()
        .filter(lock -> lock.startsWith(prefix) && lock.endsWith(ContendedHold.HELD))
        .filter(lock -> isContendedBy(lock, startNanos))
        .filter(lock -> certainUntilNanos(lock, grant(lock).orElseThrow()) > startNanos)
        .findFirst();
  }

  /** What a fault did to the lease of its {@link #ordinaryLock}. */
  public Threat threat(String lock, long startMillis, long stopMillis) {
    Operation grant = grant(lock).orElseThrow();
    long stopNanos = stopMillis * NANOS_PER_MILLI;
    if (wasTaken(lock)) {
      return Threat.TAKEN;
    }
    if (answers(lock, grant).stream()
        .noneMatch(it -> isGranted(it) || it.invokedNanos() >= stopNanos)) {
      return Threat.NOT_ANSWERED;
    }
    if (certainUntilNanos(lock, grant) <= stopNanos) {
      return Threat.EXPIRED;
    }
    return renewalsNanos(lock, grant)
            .anyMatch(it -> it >= startMillis * NANOS_PER_MILLI && it <= stopNanos)
        ? Threat.RENEWED
        : Threat.NONE;
  }

  /**
   * A renewal was sent one lease before the end that the holder then claims. That end also moves a
   * little with the time that the driver takes to report it, which is no renewal.
   */
  private LongStream renewalsNanos(String lock, Operation grant) {
    List<Operation> claims =
        on(lock).stream()
            .filter(it -> it.id() == grant.id() || isHolders(it, grant, "keepAlive"))
            .filter(it -> it.outcome() == Outcome.OK)
            .toList();
    long leaseNanos =
        claims.stream().mapToLong(it -> claimNanos(it) - it.returnedNanos()).max().orElseThrow();
    return claims.stream()
        .mapToLong(HoldEvidence::claimNanos)
        .filter(end -> end - claimNanos(grant) > leaseNanos / 10)
        .map(end -> end - leaseNanos);
  }

  /** Whether this is a holder's lock, which a rival got while the holder relied on it. */
  public boolean wasTaken(String lock) {
    Optional<Operation> grant = lock.endsWith(ContendedHold.HELD) ? grant(lock) : Optional.empty();
    if (grant.isEmpty()) {
      return false;
    }
    long untilNanos = certainUntilNanos(lock, grant.get());
    return answers(lock, grant.get()).stream()
        .anyMatch(it -> isGranted(it) && it.returnedNanos() < untilNanos);
  }

  private boolean isContendedBy(String lock, long nanos) {
    return grant(lock)
        .filter(
            grant -> {
              long untilNanos = Math.min(nanos, certainUntilNanos(lock, grant));
              return answers(lock, grant).stream().anyMatch(it -> it.returnedNanos() < untilNanos);
            })
        .isPresent();
  }

  private List<Operation> on(String lock) {
    return byLock.getOrDefault(lock, List.of());
  }

  /** The holder asks first. */
  private Optional<Operation> grant(String lock) {
    return on(lock).stream().findFirst().filter(HoldEvidence::isGranted);
  }

  private List<Operation> answers(String lock, Operation grant) {
    return on(lock).stream()
        .filter(it -> it.id() != grant.id() && Recorder.isGrant(it.function()))
        .filter(it -> it.outcome() != Outcome.UNKNOWN && isRefusal(history.error(it.id())))
        .toList();
  }

  /** The end of the holder's claims, or else its release. */
  private long certainUntilNanos(String lock, Operation grant) {
    long claimed = claimNanos(grant);
    for (Operation it : on(lock)) {
      if (isHolders(it, grant, "release")) {
        return Math.min(claimed, it.invokedNanos());
      }
      if (isHolders(it, grant, "keepAlive") && it.outcome() == Outcome.OK) {
        claimed = Math.max(claimed, claimNanos(it));
      }
    }
    return claimed;
  }

  private static long claimNanos(Operation it) {
    return it.output() instanceof LockValue lease && lease.ttlMillis() != LockValue.NONE
        ? it.invokedNanos() + Math.min(lease.ttlMillis(), Integer.MAX_VALUE) * NANOS_PER_MILLI
        : Long.MAX_VALUE;
  }

  private static boolean isHolders(Operation it, Operation grant, String function) {
    return it.process() == grant.process() && it.function().equals(function);
  }

  private static boolean isGranted(Operation it) {
    return Recorder.isGrant(it.function()) && it.outcome() == Outcome.OK;
  }
}
