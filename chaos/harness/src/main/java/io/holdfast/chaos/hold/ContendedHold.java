package io.holdfast.chaos.hold;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.history.LockMark;
import io.holdfast.chaos.hold.Contender.Answer;
import io.holdfast.chaos.workload.Caller.Held;
import io.holdfast.chaos.workload.Claim;
import io.holdfast.chaos.workload.Claim.Loss;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.WorkloadContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One client holds a lock while rivals try to take it. It uses three locks:
 *
 * <ul>
 *   <li>{@link #HELD} is the holder's. The main rival is refused it before the first fault, and
 *       asks until it has an answer after the last.
 *   <li>{@link #PROBE} is granted to the main rival before those two answers. That shows that the
 *       service serves, since some drivers report an outage like a busy lock, and it compares
 *       tokens across the faults.
 *   <li>{@link #FREE} is the one for which the rivals compete during a fault. Both sides of a
 *       partition know an earlier hold, so only a new one shows that both grant.
 * </ul>
 *
 * <p>If the holder's claim lapses and comes back, the rivals go on for two ordinary TTLs after the
 * fault, since the claim may rest on a lease that nobody renews. The holder of a lock that is tied
 * to a connection goes on for 10 s after the fault and the rival's grant, to tell a late notice of
 * its loss from none.
 *
 * <p>Its state belongs to the workloads' loop.
 */
final class ContendedHold {
  static final String HELD = "held";
  static final String PROBE = "probe";
  static final String FREE = "free";

  private static final Duration WAIT = Duration.ofSeconds(2);
  private static final long ROUND_NANOS = 250_000_000;
  private static final long FREE_HOLD_NANOS = 500_000_000;
  private static final long CERTIFY_NANOS_MIN = 100_000_000;
  private static final long CERTIFY_NANOS_MAX = 1_000_000_000;
  private static final int CERTIFICATES_PER_LEASE = 8;

  /** Every request without an answer makes the history harder to check. */
  private static final long BACKOFF_NANOS_MAX = 4_000_000_000L;

  /** How long a hold waits for the rivals of single peers, which may still be starting. */
  private static final long LINGER_NANOS = 20_000_000_000L;

  /** How long after the faults a holder whose connection has ended gets to notice that. */
  private static final long NOTICE_NANOS_MAX = 10_000_000_000L;

  /** For how many ordinary TTLs after the faults a hold that was claimed again is contended. */
  private static final int REVIVED_TTLS = 2;

  /** A driver's call may never return. */
  private static final long CLOSE_NANOS_MAX = 10_000_000_000L;

  /** Each follows the one before; {@link #close} may skip {@code STANDING}. */
  enum State {
    OPENING,
    STANDING,
    CLOSING,
    CLOSED
  }

  /** The holder's claim while the hold stands. Each follows the one before. */
  private enum Reliance {
    UNBROKEN,
    LAPSED,
    REVIVED
  }

  private final WorkloadContext context;
  private final Loops loops;
  private final HoldKind kind;
  private final String name;
  private final Contender holder;
  private final Contender main;
  private final Map<Integer, LockDriver> ofPeers;
  private final Set<Integer> reachedPeers = new HashSet<>();
  private final Set<Integer> answeredPeers = new HashSet<>();
  private final CompletableFuture<Void> standing = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private CompletableFuture<Void> released = completedFuture(null);
  private State state = State.OPENING;
  private @Nullable Held held;
  private int attempts;
  private int activeFaults;
  private int endedFaults;
  private long lastEndNanos;
  private Claim claim = new Claim(0);
  private Reliance reliance = Reliance.UNBROKEN;
  private @Nullable Loss loss;
  private boolean answered;
  private boolean taken;
  private long takenNanos;
  private boolean usesFreeLock = true;

  /**
   * Begins to open.
   *
   * @param ofPeers further rivals, each by the only peer that it reaches
   */
  ContendedHold(
      WorkloadContext context,
      HoldKind kind,
      String name,
      LockDriver holder,
      LockDriver rival,
      Map<Integer, LockDriver> ofPeers) {
    this.context = context;
    this.loops = new Loops(context, kind.title());
    this.kind = kind;
    this.name = name;
    this.holder = contender(holder);
    this.main = contender(rival);
    this.ofPeers = ofPeers;
    guard(open());
  }

  private Contender contender(LockDriver driver) {
    return new Contender(context, kind, driver, this::noteExpiry);
  }

  /**
   * Notes the end of the holder's claim. Only the model of exclusive locks knows leases. For the
   * others, a hold whose claimed time is over must be recorded as released before a rival's grant
   * is.
   */
  private void noteExpiry() {
    if (held == null || !context.has(Capability.LEASES)) {
      return;
    }
    long now = context.environment().nowNanos();
    long remainingNanos = held.hold().remainingNanos();
    claim.note(now, remainingNanos);
    if (!claim.covers(now) && kind != HoldKind.EXCLUSIVE) {
      guard(letGo());
    }
  }

  String name() {
    return name;
  }

  State state() {
    return state;
  }

  /** The beginning of its locks' names. A failed attempt may leave a hold, so each has its own. */
  private String locks() {
    return kind.prefix(name) + attempts + "/";
  }

  /** Completes when the lock is held and the main rival has asked for it. */
  CompletableFuture<Void> standing() {
    return standing;
  }

  CompletableFuture<Void> closed() {
    return closed;
  }

  /** Leaves {@link #FREE} to another hold, so that the rival asks for {@link #HELD} more often. */
  void omitFreeLock() {
    usesFreeLock = false;
  }

  /** The longest time that the holder's driver has claimed; 0 without the promise of leases. */
  long leaseNanos() {
    return claim.leaseNanos();
  }

  /** Whether it is in place, with at least a third of its lease left. */
  boolean isFresh() {
    return state == State.STANDING
        && held != null
        && held.hold().remainingNanos() > leaseNanos() / 3;
  }

  /** Empty without the promise of leases. */
  Optional<Loss> loss() {
    return Optional.ofNullable(loss);
  }

  /** The peers whose own rival ever got an answer. */
  Set<Integer> reachedPeers() {
    return reachedPeers;
  }

  /** Whether it has had faults, and none is active. */
  boolean isCalm() {
    return activeFaults == 0 && endedFaults > 0;
  }

  /** Whether the service has answered the main rival since the last fault. */
  boolean isAnswered() {
    return answered;
  }

  void faultBegan() {
    activeFaults++;
    answered = false;
    answeredPeers.clear();
  }

  void faultEnded() {
    activeFaults--;
    endedFaults++;
    lastEndNanos = context.environment().nowNanos();
  }

  private CompletableFuture<Void> open() {
    if (state != State.OPENING) {
      return finish();
    }
    attempts++;
    return main.ask(locks() + PROBE, WAIT)
        .thenCompose(probe -> probe == Answer.GRANTED ? hold() : completedFuture(false))
        .thenAccept(
            contended -> {
              if (contended && state == State.OPENING) {
                stand();
              } else {
                guard(
                    letGo()
                        .thenCompose(done -> loops.pause(ROUND_NANOS))
                        .thenCompose(over -> open()));
              }
            });
  }

  private CompletableFuture<Boolean> hold() {
    long askedNanos = context.environment().nowNanos();
    return holder
        .hold(locks() + HELD, WAIT)
        .thenCompose(
            granted -> {
              if (granted.isEmpty()) {
                return completedFuture(false);
              }
              held = granted.get();
              taken = false;
              claim = new Claim(askedNanos);
              noteExpiry();
              return contend(main)
                  .thenApply(it -> it != Answer.NONE && granted.get().hold().remainingNanos() > 0);
            });
  }

  private void stand() {
    state = State.STANDING;
    if (held != null && kind == HoldKind.EXCLUSIVE) {
      held.hold().retain(); // Its client may claim it again after an outage.
    }
    ofPeers.forEach((peer, driver) -> peerRound(peer, contender(driver), ROUND_NANOS));
    context.environment().after(ROUND_NANOS, this::mainRound);
    certifyLater();
    standing.complete(null);
  }

  private void mainRound() {
    boolean lingered = context.environment().nowNanos() - lastEndNanos > LINGER_NANOS;
    if (answered && (lingered || answeredPeers.size() == ofPeers.size())) {
      close();
    }
    if (state != State.STANDING) {
      guard(finish());
      return;
    }
    int ended = endedFaults;
    CompletableFuture<Answer> probed =
        isCalm() && !answered ? main.ask(locks() + PROBE, WAIT) : completedFuture(Answer.NONE);
    guard(
        probed
            .thenCompose(
                probe ->
                    contend(main)
                        .thenAccept(
                            it ->
                                answered |=
                                    probe == Answer.GRANTED
                                        && it != Answer.NONE
                                        && isCalmSince(ended)
                                        && !awaitsNotice()
                                        && !awaitsExpiry()))
            .thenCompose(done -> readAndCompete(main))
            .thenCompose(done -> loops.pause(ROUND_NANOS))
            .thenRun(this::mainRound));
  }

  /** An early release would hide whether the holder notices its loss late, or never. */
  private boolean awaitsNotice() {
    return taken
        && held != null
        && holder.isConnected(held)
        && context.environment().nowNanos() - Math.max(takenNanos, lastEndNanos) < NOTICE_NANOS_MAX;
  }

  /** A revived claim may rest on a lease that the service has restarted, and nobody renews. */
  private boolean awaitsExpiry() {
    if (reliance == Reliance.LAPSED) {
      certify();
    }
    long calmNanos = context.environment().nowNanos() - lastEndNanos;
    return reliance == Reliance.REVIVED
        && !taken
        && calmNanos < REVIVED_TTLS * context.load().sessionTtl().toNanos();
  }

  private boolean isCalmSince(int ended) {
    return isCalm() && endedFaults == ended;
  }

  private void peerRound(int peer, Contender rival, long pauseNanos) {
    if (state != State.STANDING) {
      guard(rival.close());
      return;
    }
    int ended = endedFaults;
    guard(
        contend(rival)
            .thenCompose(
                answer -> {
                  if (answer == Answer.NONE) {
                    return completedFuture(Math.min(2 * pauseNanos, BACKOFF_NANOS_MAX));
                  }
                  reachedPeers.add(peer);
                  if (isCalmSince(ended)) {
                    answeredPeers.add(peer);
                  }
                  return readAndCompete(rival).thenApply(done -> ROUND_NANOS);
                })
            .thenAccept(
                nanos -> context.environment().after(nanos, () -> peerRound(peer, rival, nanos))));
  }

  /** Once a rival has had the lock, further tries would only compete with each other. */
  private CompletableFuture<Answer> contend(Contender rival) {
    if (taken || isEnding()) {
      return completedFuture(taken ? Answer.GRANTED : Answer.NONE);
    }
    return rival
        .contend(locks() + HELD)
        .thenApply(
            answer -> {
              if (answer == Answer.GRANTED && loss == null) {
                loss = claim.lossAt(locks() + HELD, rival.answerNanos()).orElse(null);
              }
              if (answer == Answer.GRANTED && !isEnding()) {
                taken = true;
                takenNanos = rival.answerNanos();
              }
              return answer;
            });
  }

  private boolean isEnding() {
    return state == State.CLOSING || state == State.CLOSED;
  }

  private CompletableFuture<Void> readAndCompete(Contender rival) {
    if (kind != HoldKind.EXCLUSIVE) {
      return completedFuture(null);
    }
    return rival
        .read(locks() + HELD)
        .thenCompose(
            done ->
                usesFreeLock && activeFaults > 0 && !isEnding()
                    ? rival.acquire(locks() + FREE, Contender.BRIEF_WAIT)
                    : completedFuture(Optional.<Held>empty()))
        .thenCompose(
            won ->
                Loops.ifPresent(
                    won,
                    it -> loops.pause(FREE_HOLD_NANOS).thenCompose(over -> rival.release(it))));
  }

  private void certifyLater() {
    if (state == State.STANDING) {
      certify();
      long nanos = Math.max(CERTIFY_NANOS_MIN, leaseNanos() / CERTIFICATES_PER_LEASE);
      context.environment().after(Math.min(nanos, CERTIFY_NANOS_MAX), this::certifyLater);
    }
  }

  private void certify() {
    if (held == null || kind != HoldKind.EXCLUSIVE || !context.has(Capability.LEASES)) {
      return;
    }
    boolean claims = holder.certify(held);
    if (!claims && reliance == Reliance.UNBROKEN) {
      reliance = Reliance.LAPSED;
    } else if (claims && reliance == Reliance.LAPSED) {
      reliance = Reliance.REVIVED;
      String clause = "process " + held.process() + " claimed its hold again after it had lapsed";
      LockMark.REVIVED.record(context.recorder(), locks() + HELD, clause);
    }
  }

  private CompletableFuture<Void> letGo() {
    Held last = held;
    held = null;
    claim.end(context.environment().nowNanos());
    return last == null ? completedFuture(null) : holder.release(last);
  }

  /** Releases the lock now, and closes the clients when their calls have returned. */
  void close() {
    if (isEnding()) {
      return;
    }
    if (state == State.STANDING) {
      certify();
      released = letGo();
    }
    state = State.CLOSING;
    context.environment().after(CLOSE_NANOS_MAX, this::end);
  }

  /** The main rival takes the lock last. It cannot if the release failed, and need not. */
  private CompletableFuture<Void> finish() {
    if (!standing.isDone()) {
      ofPeers.values().forEach(driver -> guard(contender(driver).close()));
    }
    return released
        .thenCompose(
            done ->
                standing.isDone()
                    ? main.ask(locks() + HELD, Contender.BRIEF_WAIT)
                    : completedFuture(Answer.NONE))
        .thenCompose(answer -> CompletableFuture.allOf(holder.close(), main.close()))
        .thenRun(this::end);
  }

  private void end() {
    state = State.CLOSED;
    closed.complete(null);
  }

  /** Errors that faults cause are recorded where they happen, so this one is a defect. */
  private void guard(CompletableFuture<Void> work) {
    var unused =
        work.exceptionally(
            thrown -> {
              loops.reportDefect("a round", thrown);
              return null;
            });
  }
}
