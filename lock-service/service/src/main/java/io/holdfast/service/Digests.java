package io.holdfast.service;

import io.holdfast.locks.StateHasher;
import io.holdfast.service.context.PeerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes digests of the state, one slice per turn. Requests that arrive during a computation
 * share the next one, so each gets a state that is no older than itself.
 */
final class Digests {
  private static final int PENDING_MAX = 1_024;

  private record Computation(StateHasher hasher, long index, List<Consumer<StateDigest>> takers) {}

  private final PeerContext context;
  private final AtomicInteger pending = new AtomicInteger();
  private final List<Consumer<StateDigest>> waiting = new ArrayList<>();
  private @Nullable Computation current;

  Digests(PeerContext context) {
    this.context = context;
  }

  /** Returns false if too many requests are pending. Any thread. */
  boolean request(Consumer<StateDigest> taker) {
    if (pending.incrementAndGet() <= PENDING_MAX
        && context.node().execute(() -> waiting.add(taker))) {
      return true;
    }
    pending.decrementAndGet();
    return false;
  }

  boolean isBusy() {
    return current != null || !waiting.isEmpty();
  }

  void endTurn() {
    if (current == null && !waiting.isEmpty()) {
      current =
          new Computation(
              new StateHasher(context.machine()), context.appliedIndex(), List.copyOf(waiting));
      waiting.clear();
    }
    Computation running = current;
    if (running != null) {
      running.hasher().advance().ifPresent(hash -> finish(running, hash));
    }
  }

  private void finish(Computation done, String hash) {
    current = null;
    pending.addAndGet(-done.takers().size());
    StateDigest digest = new StateDigest(context.self().toString(), done.index(), hash);
    done.takers().forEach(taker -> taker.accept(digest));
  }
}
