package io.holdfast.checker;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds recorded results that stand for unfinished work. */
final class Futures {
  /** By name, because the checker does not depend on Reactive Streams. */
  private static final Set<String> TYPES =
      Set.of(
          "java.util.concurrent.Future",
          "java.util.concurrent.CompletionStage",
          "java.util.concurrent.Flow$Publisher",
          "org.reactivestreams.Publisher");

  private Futures() {}

  /** The advice for a failed check, if a call has returned such a result. */
  static Optional<String> advice(History recorded) {
    return recorded.operations().stream()
        .flatMap(
            call ->
                Optional.ofNullable(call.output())
                    .map(Object::getClass)
                    .filter(Futures::isFuture)
                    .map(
                        type ->
                            ("%s returned a %s, so its recorded call can end before its asynchronous"
                                    + " work; wait for the result inside the call")
                                .formatted(call.function(), type.getName()))
                    .stream())
        .findFirst();
  }

  /** An exception of the same class that begins with the advice, or else this one. */
  static RuntimeException advised(RuntimeException thrown, History recorded) {
    Optional<String> message = advice(recorded).map(it -> it + "\n  " + thrown.getMessage());
    if (message.isEmpty()) {
      return thrown;
    }
    return thrown instanceof HistoryException
        ? new HistoryException(message.get())
        : new IllegalStateException(message.get(), thrown);
  }

  private static boolean isFuture(@Nullable Class<?> type) {
    return type != null
        && (TYPES.contains(type.getName())
            || isFuture(type.getSuperclass())
            || Arrays.stream(type.getInterfaces()).anyMatch(Futures::isFuture));
  }
}
