package io.holdfast.spring;

import io.holdfast.client.Leadership;
import io.holdfast.client.Lease;
import io.holdfast.client.LossReason;
import io.holdfast.client.TermWork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** An application's work in one term: the listeners of both events, and its guarded calls. */
final class AnnouncedTerm implements TermWork {
  /**
   * What the terms of an application share.
   *
   * @param started completes when the listeners are registered
   * @param running false once the application stops
   */
  record Application(
      Announcer announcer,
      RunningCalls calls,
      CompletableFuture<?> started,
      BooleanSupplier running) {}

  private final Application application;
  private final String election;
  private final Leadership leadership;
  private final Runnable stopped;

  /** The holds of running calls, each with its release. */
  private final Map<Hold, CompletableFuture<Boolean>> holds = new ConcurrentHashMap<>();

  private volatile @Nullable LossReason loss;
  private volatile boolean over;
  private volatile boolean cancelled;

  AnnouncedTerm(Application application, Leadership leadership, Runnable stopped) {
    this.application = application;
    this.election = leadership.lease().lock();
    this.leadership = leadership;
    this.stopped = stopped;
    // One listener serves all calls, because a lease keeps its listeners until it ends.
    leadership.onLost(this::lose);
  }

  private void lose(LossReason reason) {
    loss = reason;
    holds.keySet().forEach(hold -> hold.lose(reason));
  }

  Leadership leadership() {
    return leadership;
  }

  /** Whether new calls may start. */
  boolean isCurrent() {
    return !over && leadership.isLeader();
  }

  void markOver() {
    over = true;
  }

  @Override
  public void schedule(Runnable start) {
    if (application.started().isDone()) {
      start.run();
    } else { // The listeners are not registered yet, and may block when they are.
      CompletableFuture<Void> unused =
          application
              .started()
              .thenRunAsync(start, new SimpleAsyncTaskExecutor("holdfast-election-"));
    }
  }

  @Override
  public void start() {
    application.calls().add(this, Thread.currentThread());
    boolean succeeded =
        application
            .announcer()
            .publish(new LeadershipGrantedEvent(election, leadership), () -> !cancelled);
    if (leadership.isLeader()) {
      application.calls().remove(this);
    } // Otherwise a shutdown goes on waiting, for the listeners of the end.
    if (!succeeded && isCurrent()) {
      throw new IllegalStateException(
          "a listener of the LeadershipGrantedEvent threw an exception");
    }
  }

  @Override
  public void cancel(LossReason reason) {
    cancelled = true;
  }

  @Override
  public CompletionStage<?> stop(LossReason reason) {
    // The term's own lease reports no loss while a closing client keeps it.
    holds.keySet().stream().filter(Hold::isCutShort).forEach(hold -> hold.lose(reason));
    application.calls().add(this, Thread.currentThread());
    application
        .announcer()
        .publish(new LeadershipLostEvent(election, leadership.token(), reason), () -> true);
    application.calls().remove(this);
    // At a shutdown, RunningCalls waits for the calls instead, with Spring's timeout.
    CompletableFuture<?> calls =
        application.running().getAsBoolean()
            ? CompletableFuture.allOf(holds.values().toArray(CompletableFuture<?>[]::new))
            : CompletableFuture.allOf();
    return calls.thenRun(stopped);
  }

  /** A share in the term's hold, for one call. */
  Hold share() {
    Lease lease = leadership.lease().share();
    Hold hold =
        new Hold(
            List.of(new Hold.Part(lease, Duration.ZERO)),
            true,
            watched -> {
              LossReason known = loss;
              if (known != null) {
                watched.lose(known);
              }
            });
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    holds.put(hold, released);
    hold.onReleased(
        () -> {
          holds.remove(hold);
          released.complete(true);
        });
    return hold;
  }

  @Override
  public String toString() {
    return "a listener of election '" + election + "'";
  }
}
