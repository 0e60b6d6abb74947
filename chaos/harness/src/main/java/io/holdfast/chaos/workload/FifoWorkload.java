package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockDriver.Hold;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Clients that queue one after the other and must get the lock in that order. Each joins the queue
 * after a read has shown the one before it. A waiter whose session ends loses its place, so the
 * long TTL is {@linkplain ChosenTtl tried} if one was overtaken.
 */
record FifoWorkload() implements Workload {
  private static final Duration TTL_MIN = Duration.ofSeconds(20);
  private static final Duration PATIENCE = Duration.ofSeconds(15);
  private static final long LOOK_NANOS = 20_000_000;
  private static final long LOOK_NANOS_MAX = 4_000_000_000L;
  private static final String JOIN = "join";
  private static final String GRANT = "grant";

  @Override
  public String name() {
    return "fifo";
  }

  @Override
  public String description() {
    return "Clients queue for a lock and acquire it in FIFO order, across leader changes.";
  }

  @Override
  public Set<Capability> needs() {
    return Set.of(Capability.FAIRNESS, Capability.READS, Capability.TOKENS);
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(Judgement.ByCheck.of("first come, first served", FifoWorkload::findings));
  }

  @Override
  public Running start(WorkloadContext context) {
    return new Queueing(context);
  }

  private final class Queueing extends Loops implements Running {
    private final List<LockDriver> drivers = new ArrayList<>();
    private final ChosenTtl chosen;
    private final List<Claim.Loss> losses = new ArrayList<>();
    private int rounds;

    /** The last position in this round's queue that was granted. */
    private int served;

    Queueing(WorkloadContext context) {
      super(context, name());
      this.chosen = ChosenTtl.atLeast(TTL_MIN, context);
      for (int client = 0; client < Math.max(3, context.load().clients()); client++) {
        drivers.add(context.newDriver("client-" + client, chosen.ttl()));
      }
      repeat(this::round, 4 * drivers.size());
    }

    /** The first client holds the lock until the others wait. */
    private CompletableFuture<Void> round() {
      String lock = context.prefix() + rounds++;
      served = 0;
      LockDriver first = drivers.get(0);
      return first
          .acquire(LockRequest.exclusive(lock, "first", PATIENCE))
          .handle((hold, failure) -> failure == null ? hold : Optional.<Hold>empty())
          .thenCompose(hold -> ifPresent(hold, held -> queue(lock, held)));
    }

    private CompletableFuture<Void> queue(String lock, Hold held) {
      List<CompletableFuture<Void>> ends = new ArrayList<>();
      CompletableFuture<Boolean> joined = CompletableFuture.completedFuture(true);
      for (int number = 1; number < drivers.size(); number++) {
        int position = number;
        joined =
            joined.thenCompose(
                going ->
                    going ? join(lock, position, ends) : CompletableFuture.completedFuture(false));
      }
      return joined
          .thenCompose(all -> held.release().handle((done, failure) -> null))
          .thenCompose(done -> CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)));
    }

    /** Whether a read shows the client in the queue. */
    private CompletableFuture<Boolean> join(
        String lock, int position, List<CompletableFuture<Void>> ends) {
      long process = context.recorder().newProcess();
      OpenOperation open = context.recorder().invoke(process, JOIN, lock, null);
      long askedNanos = context.environment().nowNanos();
      CompletableFuture<Optional<Hold>> asked =
          drivers.get(position).acquire(LockRequest.exclusive(lock, "p" + process, PATIENCE));
      ends.add(
          asked
              .handle((hold, failure) -> failure == null ? hold : Optional.<Hold>empty())
              .thenCompose(
                  hold ->
                      ifPresent(
                          hold,
                          held -> {
                            noteTurn(lock, position, askedNanos);
                            return granted(lock, process, held);
                          })));
      CompletableFuture<Boolean> seen = new CompletableFuture<>();
      look(lock, position, asked, context.environment().nowNanos() + LOOK_NANOS_MAX, seen);
      return seen.thenApply(
          waits -> {
            if (waits) {
              open.ok(position);
            } else {
              open.info("not observed in the queue");
            }
            return waits;
          });
    }

    private void look(
        String lock,
        int position,
        CompletableFuture<Optional<Hold>> asked,
        long deadlineNanos,
        CompletableFuture<Boolean> seen) {
      CompletableFuture<Void> unused =
          drivers
              .get(0)
              .read(lock)
              .handle(
                  (reading, failure) -> {
                    boolean waits = failure == null && reading.waiting() == position;
                    if (waits
                        || asked.isDone()
                        || context.environment().nowNanos() > deadlineNanos) {
                      seen.complete(waits && !asked.isDone());
                    } else {
                      context
                          .environment()
                          .after(
                              LOOK_NANOS, () -> look(lock, position, asked, deadlineNanos, seen));
                    }
                    return null;
                  });
    }

    private void noteTurn(String lock, int position, long askedNanos) {
      if (position < served) {
        losses.add(new Claim.Loss(lock, context.environment().nowNanos() - askedNanos));
      }
      served = Math.max(served, position);
    }

    private CompletableFuture<Void> granted(String lock, long process, Hold hold) {
      // Another process: if a client was served before a read showed it, its operation is still
      // open.
      long grantee = context.recorder().newProcess();
      context.recorder().invoke(grantee, GRANT, lock, process).ok(Value.token(hold.token()));
      return hold.release().handle((done, failure) -> null);
    }

    @Override
    public CompletableFuture<Void> finish() {
      return CompletableFuture.allOf(
              drivers.stream().map(LockDriver::close).toArray(CompletableFuture[]::new))
          .thenCompose(closed -> chosen.confirmIfLeased(losses));
    }
  }

  /**
   * Of two clients that were seen to wait one after the other, the first gets the smaller token.
   */
  static List<Finding> findings(History history) {
    List<Finding> wrong = new ArrayList<>();
    for (String lock : history.keys()) {
      int[] ids = history.operationsOfKey(history.keys().indexOf(lock));
      List<Operation> joins = new ArrayList<>();
      Map<Long, Long> tokens = new HashMap<>();
      for (int id : ids) {
        Operation operation = history.operation(id);
        if (operation.outcome() != Outcome.OK) {
          continue;
        }
        if (operation.function().equals(JOIN)) {
          joins.add(operation);
        } else if (operation.function().equals(GRANT) && operation.input() instanceof Long who) {
          tokens.put(who, Observed.token(operation.output()));
        }
      }
      for (int at = 1; at < joins.size(); at++) {
        Long earlier = tokens.get(joins.get(at - 1).process());
        Long later = tokens.get(joins.get(at).process());
        if (earlier != null && later != null && earlier > later) {
          wrong.add(
              Finding.between(
                  joins.get(at - 1).invokedNanos(),
                  joins.get(at).invokedNanos(),
                  ("lock %s: process %s was queued before process %s sent its request at %s ms, but got token"
                          + " %s, after the other's %s")
                      .formatted(
                          lock,
                          joins.get(at - 1).process(),
                          joins.get(at).process(),
                          joins.get(at).invokedNanos() / 1_000_000,
                          earlier,
                          later)));
        }
      }
    }
    return wrong;
  }
}
