package io.holdfast.spring;

import io.holdfast.client.JobPeriod;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gets the leases for annotated methods.
 *
 * @param <A> the annotation
 */
interface Guard<A extends Annotation> {
  /**
   * Reads the annotation of a method when its bean is made.
   *
   * @throws IllegalArgumentException if a value of the annotation is wrong
   */
  Plan prepare(Method method, A wish);

  /** Admits the calls of one method. An empty result is a skip, which is logged and counted. */
  interface Plan {
    /** Waits on a thread that also does the work, and so takes part in deadlock detection. */
    Optional<Hold> admit(@Nullable Object[] arguments, Enclosing enclosing)
        throws InterruptedException;

    /** For work that is tied to no thread. Cancelling the future withdraws the request. */
    CompletableFuture<Optional<Hold>> admitAsync(@Nullable Object[] arguments, Enclosing enclosing);

    /** How long a retry inside the guard waits for its predecessor; empty if they may overlap. */
    Optional<Duration> waitForEarlierAttempt();

    boolean interruptOnLoss();

    boolean releaseOnReturn();

    /** Whether the release records how the work ended. */
    default boolean oncePerPeriod() {
      return false;
    }

    /** Whether the application has begun to stop. Only plans with periods need to know. */
    default boolean isStopping() {
      return false;
    }
  }

  /** What one call asks the service for. The methods are those of {@link Plan}. */
  interface Request {
    Optional<Hold> admit() throws InterruptedException;

    CompletableFuture<Optional<Hold>> admitAsync();
  }

  /**
   * What surrounds a call.
   *
   * @param calls the holds of the reactive calls around it
   * @param transaction the holds that its transaction keeps
   * @param tick whether the caller is Spring's scheduler
   * @param period that of the tick, if the method runs once per period
   */
  record Enclosing(
      List<Hold> calls, TransactionHolds transaction, boolean tick, Optional<JobPeriod> period) {}
}
