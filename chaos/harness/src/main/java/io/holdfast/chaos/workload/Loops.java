package io.holdfast.chaos.workload;

import io.holdfast.chaos.history.Outcomes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs rounds of sequential clients, each at its time, until it is told to end. Running workloads
 * extend it.
 */
public class Loops {
  protected final WorkloadContext context;
  private final String workload;
  private final List<CompletableFuture<Void>> ends = new ArrayList<>();
  private boolean draining;

  public Loops(WorkloadContext context, String workload) {
    this.context = context;
    this.workload = workload;
  }

  /** Whether no new round will begin. */
  public final boolean isDraining() {
    return draining;
  }

  /**
   * Repeats rounds.
   *
   * @param round one round; completes when it is over
   * @param operations about how many operations a round has, by which the rate is kept
   */
  public final void repeat(Supplier<CompletableFuture<Void>> round, double operations) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    ends.add(end);
    WorkloadContext.Load load = context.load();
    long intervalNanos = (long) (1e9 * operations * load.clients() / load.rate());
    long first = context.environment().random().nextLong(Math.max(1, intervalNanos));
    context.environment().after(first, () -> begin(round, intervalNanos, end));
  }

  private void begin(
      Supplier<CompletableFuture<Void>> round, long intervalNanos, CompletableFuture<Void> end) {
    if (draining) {
      end.complete(null);
      return;
    }
    long began = context.environment().nowNanos();
    CompletableFuture<Void> unused =
        run(round)
            .handle(
                (done, failure) -> {
                  if (failure != null) {
                    reportDefect("a round", failure);
                  }
                  double jitter = 0.5 + context.environment().random().nextDouble();
                  long spent = context.environment().nowNanos() - began;
                  long rest = Math.max(0, (long) (intervalNanos * jitter) - spent);
                  context.environment().after(rest, () -> begin(round, intervalNanos, end));
                  return null;
                });
  }

  private static CompletableFuture<Void> run(Supplier<CompletableFuture<Void>> round) {
    try {
      return round.get();
    } catch (RuntimeException thrown) {
      return CompletableFuture.failedFuture(thrown);
    }
  }

  /** Tells of an error that has ended some work. Those of faults are caught where they happen. */
  public final void reportDefect(String work, Throwable failure) {
    Outcomes.Failure told = Outcomes.failure(failure);
    problem(work + " ended with " + told.error() + ": " + told.message());
  }

  /** Tells of an error that is no operation. */
  public final void problem(String sentence) {
    context.problem(workload, sentence);
  }

  /** Tells of a lock that could not be acquired. */
  final void problem(String sentence, String lock) {
    long nowNanos = context.environment().nowNanos();
    context.problems().add(new Problems.Problem(workload, nowNanos, sentence, null, lock));
  }

  /** Starts no more rounds; completes when all rounds under way are over. */
  public CompletableFuture<Void> drain() {
    draining = true;
    return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
  }

  /** Goes on with what was found; if nothing was, it is over at once. */
  public static <T> CompletableFuture<Void> ifPresent(
      Optional<T> found, Function<T, CompletableFuture<Void>> next) {
    return found.map(next).orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /** Waits. */
  public final CompletableFuture<Void> pause(long nanos) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    context.environment().after(nanos, () -> over.complete(null));
    return over;
  }
}
