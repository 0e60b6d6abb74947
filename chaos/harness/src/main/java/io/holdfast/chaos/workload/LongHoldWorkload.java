package io.holdfast.chaos.workload;

import static java.util.concurrent.CompletableFuture.allOf;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.LockRequest.Mode;
import io.holdfast.chaos.workload.Caller.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One contended hold of each mode that lasts for several TTLs, or for all of one if its client does
 * not renew. Faults therefore meet holds that live only by their renewals.
 *
 * <p>The rival asks for what conflicts with the hold, so the history shows both as exclusive.
 *
 * <p>The holds have the ordinary TTL until the long one is {@linkplain ChosenTtl chosen}.
 */
record LongHoldWorkload() implements Workload {
  private static final Duration LONG_TTL = Duration.ofSeconds(20);
  private static final int TTLS_MAX = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RIVAL_TIMEOUT = Duration.ofMillis(100);
  private static final long STEP_NANOS = 500_000_000;

  /** Holder and rival each want two of them, and a visitor one. */
  private static final int PERMITS = 3;

  @Override
  public String name() {
    return "long-holds";
  }

  @Override
  public String description() {
    return "Holds in each mode of the system last for up to three TTLs: a conflicting request"
        + " is not granted meanwhile, even after another holder has released.";
  }

  @Override
  public Set<Capability> needs() {
    return Set.of(Capability.LEASES);
  }

  @Override
  public boolean isSimulatedByDefault() {
    return false;
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(new Judgement.ByModel("", "leased-lock"));
  }

  @Override
  public Running start(WorkloadContext context) {
    return new Holds(context);
  }

  private static LockRequest request(
      Mode mode, String lock, Caller caller, int permits, Duration timeout) {
    return mode == Mode.SEMAPHORE
        ? LockRequest.permits(lock, caller.owner(), permits, PERMITS, timeout)
        : new LockRequest(lock, caller.owner(), mode, 0, 0, timeout);
  }

  private final class Holds extends Loops implements Running {
    private final Duration ordinaryTtl;
    private final List<Caller> rivals = new ArrayList<>();
    private final List<Claim.Loss> losses = new ArrayList<>();
    private final ChosenTtl chosen;

    Holds(WorkloadContext context) {
      super(context, name());
      this.ordinaryTtl = context.load().sessionTtl();
      this.chosen = new ChosenTtl(context);
      if (context.has(Capability.SHARED)) {
        begin(Mode.EXCLUSIVE, List.of(Mode.EXCLUSIVE, Mode.SHARED));
        begin(Mode.SHARED, List.of(Mode.EXCLUSIVE));
      } else {
        begin(Mode.EXCLUSIVE, List.of(Mode.EXCLUSIVE));
      }
      if (context.has(Capability.SEMAPHORES)) {
        begin(Mode.SEMAPHORE, List.of(Mode.SEMAPHORE));
      }
    }

    private void begin(Mode mode, List<Mode> conflicts) {
      repeat(new Contest(mode, conflicts)::round, 2);
    }

    @Override
    public CompletableFuture<Void> finish() {
      return Caller.closeAll(rivals.stream()).thenCompose(closed -> chosen.confirm(losses));
    }

    private final class Contest {
      private final Mode mode;
      private final String word;
      private final List<Mode> conflicts;
      private final Caller rival;
      private int rounds;
      private int attempts;

      Contest(Mode mode, List<Mode> conflicts) {
        this.mode = mode;
        this.word = mode.name().toLowerCase(Locale.ROOT);
        this.conflicts = conflicts;
        this.rival = new Caller(context, context.newDriver(word + "-rival", ordinaryTtl));
        rivals.add(rival);
      }

      CompletableFuture<Void> round() {
        String lock = context.prefix() + word + "." + rounds++;
        Duration ttl = chosen.ttl();
        long askedNanos = context.environment().nowNanos();
        Caller holder = new Caller(context, context.newDriver(word + "-holder", ttl));
        return holder
            .acquireAsExclusive(request(mode, lock, holder, 2, TIMEOUT))
            .thenCompose(
                held ->
                    ifPresent(
                        held,
                        own -> allOf(trial(), new Tenure(holder, own, ttl, askedNanos).run())))
            .thenCompose(done -> holder.driver().close());
      }

      private CompletableFuture<Void> trial() {
        boolean isDue =
            mode == Mode.EXCLUSIVE && chosen.ttl().multipliedBy(2).compareTo(LONG_TTL) < 0;
        return isDue
            ? chosen.choose(List.of(LONG_TTL), Holds.this::isDraining)
            : completedFuture(null);
      }

      /** Joins a hold that has space for another, and leaves. The model has no such operation. */
      private CompletableFuture<Void> visit(String lock) {
        if (mode == Mode.EXCLUSIVE) {
          return completedFuture(null);
        }
        return rival
            .driver()
            .acquire(request(mode, lock, rival, 1, TIMEOUT))
            .thenCompose(hold -> ifPresent(hold, own -> own.release().thenRun(() -> visited(lock))))
            .exceptionally(fault -> null)
            .thenRun(rival::becomeAnother);
      }

      private void visited(String lock) {
        String what = "another client acquired " + lock + " beside its holder, and released it";
        context.recorder().mark("harness", "visit", what);
      }

      /** One hold, from its grant until it is given back. */
      private final class Tenure {
        private final Caller holder;
        private final Held held;
        private final Duration ttl;
        private final long askedNanos;
        private final Claim claim;
        private boolean lost;

        Tenure(Caller holder, Held held, Duration ttl, long askedNanos) {
          this.holder = holder;
          this.held = held;
          this.ttl = ttl;
          this.askedNanos = askedNanos;
          this.claim = new Claim(askedNanos);
        }

        CompletableFuture<Void> run() {
          return visit(held.wish().lock()).thenCompose(gone -> hold());
        }

        private CompletableFuture<Void> hold() {
          long nowNanos = context.environment().nowNanos();
          claim.note(nowNanos, held.hold().remainingNanos());
          boolean isOver =
              (nowNanos - askedNanos) / TTLS_MAX > Math.max(ttl.toNanos(), claim.leaseNanos());
          if (!holder.certify(held) || isDraining() || isOver) {
            return holder.giveBack(held);
          }
          Mode asked = conflicts.get(attempts++ % conflicts.size());
          return rival
              .acquireAsExclusive(request(asked, held.wish().lock(), rival, 2, RIVAL_TIMEOUT))
              .thenCompose(won -> ifPresent(won, this::lose))
              .thenCompose(done -> pause(STEP_NANOS))
              .thenCompose(over -> hold());
        }

        private CompletableFuture<Void> lose(Held won) {
          if (!lost && !ttl.equals(ordinaryTtl)) {
            claim
                .lossAt(held.wish().lock(), context.environment().nowNanos())
                .ifPresent(losses::add);
          }
          lost = true;
          return rival.giveBack(won);
        }
      }
    }
  }
}
