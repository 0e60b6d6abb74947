package io.holdfast.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Work that lasts as long as one call. It has its own thread, also in virtual time. */
record BlockingWork(LeaderWork work, Leadership leadership, WorkTerm term) implements TermWork {
  @Override
  public void schedule(Runnable start) {
    Thread thread = new Thread(start, "holdfast-leader-" + leadership.lease().lock());
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void start() throws Exception {
    CurrentLease.Scope scope = CurrentLease.enter(leadership.lease());
    try (scope) {
      work.run(leadership);
    }
    term.workReturned();
  }

  @Override
  public CompletionStage<?> stop(LossReason reason) {
    return CompletableFuture.allOf();
  }
}
