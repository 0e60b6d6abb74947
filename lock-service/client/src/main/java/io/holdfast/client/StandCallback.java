package io.holdfast.client;

import io.holdfast.client.internal.ClientLog;
import io.holdfast.client.internal.Ignored;
import io.holdfast.client.internal.LeaseCore;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The callback of {@link Election#stand}. Its terms do not depend on what it does. */
final class StandCallback {
  private final Calls calls;
  private final Consumer<Leadership> elected;
  private final Executor lane;
  private volatile boolean running;

  StandCallback(Calls calls, Consumer<Leadership> elected) {
    this.calls = calls;
    this.elected = elected;
    this.lane = calls.callbacks().newLane("the callback of a candidate");
  }

  Term termOf(LeaseCore won) {
    return new StandTerm(won);
  }

  private void call(LeaseCore won) {
    running = true;
    try {
      elected.accept(new Leadership(new Lease(calls, won)));
    } catch (Throwable thrown) {
      ClientLog.log(
          Level.ERROR,
          "the callback of election '"
              + won.lock()
              + "' threw an exception, which does not end the leadership, so the work may run"
              + " nowhere; use lead() instead of stand() to hand over after a failure",
          thrown);
    } finally {
      running = false;
    }
  }

  private final class StandTerm implements Term {
    private final LeaseCore won;

    /** Inside the core. */
    private boolean released;

    StandTerm(LeaseCore won) {
      this.won = won;
    }

    @Override
    public void begin(Consumer<Next> over) {
      if (running) {
        ClientLog.log(
            Level.ERROR,
            "won election '"
                + won.lock()
                + "' while the callback of an earlier term still runs, so no work starts until it"
                + " returns; use lead() instead of stand() to campaign only after the work has ended",
            null);
      }
      lane.execute(() -> call(won));
      won.onEnd(
          () -> {
            if (won.loss() != null) {
              // A deposed leader need not resign. It gets a TTL to stop.
              calls.later(won.session().ttlNanos(), won::leaveLost);
            }
            over.accept(Next.CAMPAIGN);
          });
    }

    @Override
    public boolean isLeader() {
      return won.isValid();
    }

    @Override
    public void end(Executor stopper) {
      calls.inside(
          () -> {
            if (!released) {
              released = true;
              won.release(0, Ignored.INSTANCE);
            }
          });
    }

    @Override
    public void awaitRelease() {}

    @Override
    public CompletableFuture<?> vacate() {
      return CompletableFuture.allOf();
    }

    @Override
    public long stopNanosLeft() {
      return 0;
    }
  }
}
