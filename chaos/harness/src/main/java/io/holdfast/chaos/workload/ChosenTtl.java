package io.holdfast.chaos.workload;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.workload.Claim.Loss;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Mark;
import io.holdfast.pages.Html;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * A TTL above the ordinary one, which the harness chose and the user did not. A service may ignore
 * or cap it while its driver claims all of it, so it is trusted only as far as a trial saw it kept.
 *
 * <p>{@link #choose} adopts a TTL that outlasts the ordinary one. A trial of its whole length would
 * delay every run, and a change of leader could make it last. So the rest is tried only if a hold
 * was lost, and after the faults, by {@link #confirm}.
 *
 * <p>Its state belongs to the workloads' loop.
 *
 * <p>The harness trusts such a TTL only as far as a trial saw it kept:
 *
 * <ul>
 *   <li>Contended holds and {@code long-holds} use the TTL only after a trial hold has outlasted
 *       {@code --ttl}.
 *   <li>If a rival gets such a lock early or overtakes a waiter, the harness repeats the hold after
 *       the faults, with a paused holder if it can pause clients. The loss is a violation if the
 *       trial's lease becomes older than the lost one was, by a quarter and at least 1 s, or just
 *       by 1 s if it lasts for its whole TTL. Otherwise that lock is not checked.
 *   <li>A lease that ends within {@code --ttl} of its last renewal is always a violation.
 * </ul>
 */
public final class ChosenTtl {
  /** The mark that names a lock whose lease was lost at an age that no trial saw a lease reach. */
  private static final String CAPPED_MARK = "ttl-capped";

  private static final long SLACK_NANOS = 1_000_000_000;

  /** A trial's lease that ends this close to its TTL had no cap that the trial could see. */
  private static final long PRECISION_NANOS = 500_000_000;

  private static final long OPENING_NANOS_MAX = 30_000_000_000L;

  private final WorkloadContext context;
  private final Duration ordinary;
  private Duration ttl;
  private Optional<String> shortWhy = Optional.empty();
  private int trials;

  /** Begins with the ordinary TTL. */
  public ChosenTtl(WorkloadContext context) {
    this.context = context;
    this.ordinary = context.load().sessionTtl();
    this.ttl = ordinary;
  }

  /** For clients that keep one TTL for the whole run: at least this one, without a first trial. */
  static ChosenTtl atLeast(Duration least, WorkloadContext context) {
    ChosenTtl chosen = new ChosenTtl(context);
    chosen.ttl = Leases.longer(chosen.ordinary, least);
    return chosen;
  }

  /** The locks that {@link #confirm} has marked, which no check may judge. */
  public static Set<String> cappedLocks(History history) {
    return history.marks().stream()
        .filter(it -> it.function().equals(CAPPED_MARK))
        .map(Mark::detail)
        .collect(Collectors.toSet());
  }

  /** The TTL for the next hold. */
  public Duration ttl() {
    return ttl;
  }

  /** Why a candidate was not adopted. */
  public Optional<String> shortWhy() {
    return shortWhy;
  }

  /** Tries the candidates in turn, until the service grants one. Adopts it unless it is ignored. */
  public CompletableFuture<Void> choose(List<Duration> candidates, BooleanSupplier stopped) {
    if (candidates.isEmpty() || stopped.getAsBoolean()) {
      return completedFuture(null);
    }
    Duration candidate = candidates.get(0);
    String asked = "a TTL of " + Html.seconds(candidate.toMillis());
    List<Duration> rest = candidates.subList(1, candidates.size());
    TtlTrial trial;
    try {
      trial = newTrial(candidate, stopped);
    } catch (RuntimeException refused) {
      shortWhy =
          Optional.of("the driver opens no client with " + asked + ": " + refused.getMessage());
      return choose(rest, stopped);
    }
    return trial
        .run(ordinary.toNanos() + SLACK_NANOS, false)
        .thenCompose(
            result -> {
              if (result instanceof TtlTrial.NotGranted) {
                shortWhy = Optional.of("the service grants no lock with " + asked);
                return choose(rest, stopped);
              }
              if (result instanceof TtlTrial.Taken) {
                shortWhy = Optional.of("the service does not keep " + asked);
              } else {
                ttl = candidate;
              }
              return completedFuture(null);
            });
  }

  /**
   * Repeats the lost holds without a fault, and marks those that were older than the trial's lease
   * became. A loss stays a violation if it was within the ordinary TTL, if the trial's lease ends
   * within that too, or if the trial gets no lock.
   */
  public CompletableFuture<Void> confirm(List<Loss> losses) {
    List<Loss> late = losses.stream().filter(it -> it.ageNanos() > ordinary.toNanos()).toList();
    if (late.isEmpty()) {
      return completedFuture(null);
    }
    long nanos = late.stream().mapToLong(ChosenTtl::proofNanos).max().orElseThrow();
    long endNanos = context.environment().nowNanos() + OPENING_NANOS_MAX + nanos;
    return newTrial(ttl, () -> context.environment().nowNanos() > endNanos)
        .run(nanos, context.has(Capability.CLIENT_FAULTS))
        .thenAccept(
            result -> {
              if (result instanceof TtlTrial.Taken end && end.takenNanos() > ordinary.toNanos()) {
                late.stream()
                    .filter(it -> !outlasts(end, it))
                    .forEach(it -> context.recorder().mark("harness", CAPPED_MARK, it.lock()));
              }
            });
  }

  /** The same for holds that a service without leases must keep whatever their TTL. */
  CompletableFuture<Void> confirmIfLeased(List<Loss> losses) {
    return confirm(context.has(Capability.LEASES) ? losses : List.of());
  }

  /** No lease outlasts its TTL, so a trial that came that far needs only the least margin. */
  private boolean outlasts(TtlTrial.Taken trial, Loss loss) {
    boolean isWhole = trial.keptNanos() >= ttl.toNanos() - PRECISION_NANOS;
    return trial.keptNanos() >= (isWhole ? loss.ageNanos() + SLACK_NANOS : proofNanos(loss));
  }

  /** How long a trial must keep its lease. A service may sweep its leases only now and then. */
  private static long proofNanos(Loss loss) {
    return loss.ageNanos() + Math.max(loss.ageNanos() / 4, SLACK_NANOS);
  }

  /** Without leases a hold must last whatever the TTL, so only then is a trial in the history. */
  private TtlTrial newTrial(Duration holderTtl, BooleanSupplier stopped) {
    Recorder recorder =
        context.has(Capability.LEASES)
            ? new Recorder(Writer.nullWriter(), context.environment()::nowNanos)
            : context.recorder();
    WorkloadContext in =
        new WorkloadContext(
            context.environment(), recorder, context.load(), context.prefix(), context.problems());
    return new TtlTrial(in, "trial-" + ++trials, holderTtl, stopped);
  }
}
