package io.holdfast.spring;

import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Orders the runs of the code inside one hold. Advice may proceed in parallel on purpose, once per
 * tenant for example. But once advice has abandoned a run, as a time limit does, that run may still
 * be working, so from then on each run waits for the earlier ones. Safe for use by many threads.
 */
final class Turns {
  /** For each place in the advice chain, the end of all its runs so far. */
  private final Map<Object, CompletableFuture<?>> ends = new HashMap<>();

  /** The futures that advice has got, and the ends of their runs. */
  private final Map<CompletableFuture<?>, CompletableFuture<?>> futures = new HashMap<>();

  private final Set<Throwable> methodFailures = Collections.newSetFromMap(new IdentityHashMap<>());
  private boolean abandoned;

  /** Returns the end of the earlier runs at a place. Later ones get {@code end} as well. */
  synchronized CompletableFuture<?> take(Object place, CompletableFuture<?> end) {
    CompletableFuture<?> earlier = endOf(place);
    ends.put(place, CompletableFuture.allOf(earlier, end));
    return earlier;
  }

  synchronized boolean isAbandoned() {
    // Asked here, because a callback on the future could run after that of the advice.
    return abandoned
        || futures.entrySet().stream()
            .anyMatch(it -> it.getKey().isDone() && !it.getValue().isDone());
  }

  /** Advice gets the future of a run, and abandons the run if it completes or cancels that. */
  synchronized void handOut(CompletableFuture<?> future, CompletableFuture<?> end) {
    futures.values().removeIf(CompletableFuture::isDone);
    futures.put(future, end);
  }

  synchronized void methodFailed(Throwable failure) {
    methodFailures.add(failure);
  }

  /** Advice that fails by itself may have left a run behind, even one that has not begun. */
  synchronized void adviceFailed(Throwable failure) {
    abandoned |= !methodFailures.contains(failure);
  }

  /** Advice that has no run left, while the method has one, has answered without the method. */
  synchronized void adviceEnded(Object place, Object method) {
    abandoned |= endOf(place).isDone() && !endOf(method).isDone();
  }

  private CompletableFuture<?> endOf(Object place) {
    return ends.getOrDefault(place, CompletableFuture.allOf());
  }
}
