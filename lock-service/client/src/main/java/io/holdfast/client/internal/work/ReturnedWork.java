package io.holdfast.client.internal.work;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end of the work that a result stands for: futures, also inside other futures, arrays
 * and the JDK's containers. The outcomes of the futures are for the caller to read.
 *
 * @param lazy whether a value that is no future stands for work that runs later
 * @param refusal makes the exception for a value whose end cannot be observed
 * @param awaited receives each future before the wait for it
 */
public record ReturnedWork(
    Predicate<Object> lazy,
    Function<Object, RuntimeException> refusal,
    Consumer<Future<?>> awaited) {
  private static final int NESTING_MAX = 4;

  /**
   * Waits for all futures despite interrupts, then throws the refusal if there is one.
   *
   * @return whether all of them succeeded
   */
  public boolean await(@Nullable Object result) {
    try {
      return end(result, 0, true).join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException refused ? refused : failed;
    }
  }

  /** Completes with the result after all its futures. Refuses those that have no callback. */
  public <T extends @Nullable Object> CompletableFuture<T> after(T result) {
    return end(result, 0, false).thenApply(ended -> result);
  }

  /** As {@link #after}, but completes with whether all futures succeeded. */
  public CompletableFuture<Boolean> succeeds(@Nullable Object result) {
    return end(result, 0, false);
  }

  private CompletableFuture<Boolean> end(@Nullable Object result, int depth, boolean mayBlock) {
    if (result == null || depth > NESTING_MAX) {
      return CompletableFuture.completedFuture(true);
    }
    if (result instanceof CompletionStage<?> stage) {
      if (stage instanceof Future<?> future) {
        awaited.accept(future);
      }
      CompletableFuture<Outcome> ended = new CompletableFuture<>();
      CompletionStage<?> unused =
          stage.whenComplete(
              (value, failure) -> ended.complete(new Outcome(value, failure == null)));
      return ended.thenCompose(outcome -> endInside(outcome, depth, false));
    }
    if (result instanceof Future<?> future && mayBlock) {
      awaited.accept(future);
      return endInside(outcomeOf(future), depth, true);
    }
    if (result instanceof Future<?> || lazy.test(result)) {
      return CompletableFuture.failedFuture(refusal.apply(result));
    }
    List<CompletableFuture<Boolean>> open = new ArrayList<>();
    for (Object part : parts(result)) {
      CompletableFuture<Boolean> end = end(part, depth + 1, mayBlock);
      if (!end.isDone() || end.isCompletedExceptionally() || !end.join()) {
        open.add(end);
      }
    }
    return CompletableFuture.allOf(open.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> open.stream().allMatch(CompletableFuture::join));
  }

  private record Outcome(@Nullable Object value, boolean succeeded) {}

  private CompletableFuture<Boolean> endInside(Outcome outcome, int depth, boolean mayBlock) {
    return outcome.succeeded()
        ? end(outcome.value(), depth + 1, mayBlock)
        : CompletableFuture.completedFuture(false);
  }

  /** Containers of other libraries are left alone: reading one may query a database. */
  private static @Nullable Object[] parts(Object result) {
    if (result instanceof Object[] array) {
      return array;
    }
    if (result instanceof Optional<?> optional) {
      return optional.stream().toArray();
    }
    try {
      if (result.getClass().getName().startsWith("java.")) {
        if (result instanceof Collection<?> collection) {
          return collection.toArray();
        }
        if (result instanceof Map<?, ?> map) {
          return Stream.concat(
                  Arrays.stream(map.keySet().toArray()), Arrays.stream(map.values().toArray()))
              .toArray();
        }
        if (result instanceof Map.Entry<?, ?> entry) {
          return new @Nullable Object[] {entry.getKey(), entry.getValue()};
        }
        if (result instanceof AtomicReference<?> reference) {
          return new @Nullable Object[] {reference.get()};
        }
      }
    } catch (RuntimeException ignored) {
      // A view of a container that cannot be read at the moment counts as a value.
    }
    return new Object[0];
  }

  private static Outcome outcomeOf(Future<?> future) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return new Outcome(future.get(), true);
        } catch (InterruptedException later) {
          interrupted = true;
        } catch (ExecutionException | CancellationException ended) {
          return new Outcome(null, false);
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
