package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Releases leases at the end of their work, and finds out whether they covered it. They did not if
 * one was invalid at that moment, or if the service reports its hold as gone: it also knows of a
 * forced release whose event is still in flight. Without an answer in time, the client retries the
 * release in the background.
 */
final class FinalRelease {
  private final Calls calls;
  private final List<Part> parts;

  private record Part(Lease lease, boolean wasValid, CompletableFuture<?> answer) {}

  /**
   * @param leases at least one, of one client
   */
  FinalRelease(List<Lease> leases) {
    calls = leases.get(0).calls();
    parts =
        leases.stream()
            .map(
                lease ->
                    new Part(
                        lease,
                        lease.isValid() || lease.isReleased(),
                        lease.beginRelease(Duration.ZERO)))
            .toList();
  }

  /** Waits as {@link Lease#close} does, and returns the loss, if any. */
  @Nullable LeaseLostException await() {
    calls.awaitBriefly(answers());
    return loss();
  }

  /** As {@link #await}, as a callback. */
  void then(Consumer<@Nullable LeaseLostException> next) {
    calls.afterBriefly(answers(), () -> next.accept(loss()));
  }

  private CompletableFuture<Void> answers() {
    return CompletableFuture.allOf(
        parts.stream().map(Part::answer).toArray(CompletableFuture<?>[]::new));
  }

  private @Nullable LeaseLostException loss() {
    for (Part part : parts) {
      if (!part.wasValid || part.lease.hasLapsed()) {
        return part.lease.lost();
      }
    }
    return null;
  }
}
