package io.holdfast.client;

import io.holdfast.client.internal.common.ClientLog;
import java.lang.System.Logger.Level;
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
 *
 * <p>A release that keeps the locks gets the whole request timeout: the process may exit next, and
 * the end of its session would free them.
 */
final class FinalRelease {
  private final Calls calls;
  private final List<Part> parts;
  private final boolean keeps;

  private record Part(Lease lease, boolean wasValid, CompletableFuture<?> answer) {
    boolean isLost() {
      return !wasValid || lease.hasLapsed();
    }

    boolean isUnconfirmed() {
      return (!answer.isDone() || answer.isCompletedExceptionally()) && !isLost();
    }
  }

  /**
   * @param leases at least one, of one client
   * @param keepFor how long the locks stay taken, if the leases have covered the work
   */
  FinalRelease(List<Lease> leases, Duration keepFor) {
    calls = leases.get(0).calls();
    leases.forEach(Lease::finished);
    keeps = !keepFor.isZero() && leases.stream().allMatch(it -> it.stands() || it.isReleased());
    parts =
        leases.stream()
            .map(
                lease ->
                    new Part(
                        lease,
                        covers(lease),
                        keeps ? keep(lease, keepFor) : lease.beginRelease(Duration.ZERO)))
            .toList();
  }

  private static boolean covers(Lease lease) {
    return lease.isValid() || lease.isReleased();
  }

  /** Completes normally, with the failure if there is one. */
  private static CompletableFuture<?> keep(Lease lease, Duration keepFor) {
    return lease.beginLastRelease(keepFor).handle((reply, failure) -> failure);
  }

  /** Waits as {@link Lease#close} does, and returns the loss, if any. */
  @Nullable LeaseLostException await() {
    if (keeps) {
      Calls.join(answers());
    } else {
      calls.awaitBriefly(answers());
    }
    return outcome();
  }

  /** As {@link #await}, as a callback. */
  void then(Consumer<@Nullable LeaseLostException> next) {
    Runnable callback = () -> next.accept(outcome());
    if (keeps) {
      CompletableFuture<Void> unused =
          answers().thenRun(() -> calls.callbacks().complete(callback));
    } else {
      calls.afterBriefly(answers(), callback);
    }
  }

  private @Nullable LeaseLostException outcome() {
    for (Part part : parts) {
      if (keeps && part.answer.join() instanceof Throwable failure) {
        ClientLog.log(
            Level.WARNING,
            "keepFor of lock '%s' is not confirmed, so the work may run again too soon: %s"
                .formatted(part.lease.lock(), failure.getMessage()),
            null);
      } else if (part.isUnconfirmed()) {
        ClientLog.log(
            Level.WARNING,
            "the release of lock '%s' is not confirmed; it is free at the latest when the session ends"
                .formatted(part.lease.lock()),
            null);
      }
    }
    return loss();
  }

  private CompletableFuture<Void> answers() {
    return CompletableFuture.allOf(
        parts.stream().map(Part::answer).toArray(CompletableFuture<?>[]::new));
  }

  private @Nullable LeaseLostException loss() {
    for (Part part : parts) {
      if (part.isLost()) {
        return part.lease.lost();
      }
    }
    return null;
  }
}
