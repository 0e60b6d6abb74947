package io.holdfast.checker.model;

import io.holdfast.checker.history.History;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The models by their names. */
public final class Models {
  /** The names that {@link #named} knows. */
  public static final List<String> NAMES =
      List.of(
          "register",
          "cas-register",
          "multi-register",
          "kv",
          "mutex",
          "owner-mutex",
          "reentrant-mutex",
          "fenced-lock",
          "dense-fenced-lock",
          "reentrant-fenced-lock",
          "leased-lock",
          "rw-lock",
          "semaphore",
          "queue",
          "unordered-queue",
          "set",
          "counter");

  private Models() {}

  /**
   * The model of this name, perhaps with a parameter after a colon: {@code register:0}, {@code
   * cas-register:0} and {@code multi-register:0} for the value at first, {@code semaphore:3} for
   * its limit, {@code leased-lock:0.01} for the part of the TTL by which a lease may end early,
   * {@code leased-lock:tokenless} if the numbers that grants return are no fencing tokens.
   *
   * @throws IllegalArgumentException when there is no such model, or the parameter does not fit
   */
  public static Model<?> named(String specification) {
    int colon = specification.indexOf(':');
    String name = colon < 0 ? specification : specification.substring(0, colon);
    String parameter = colon < 0 ? null : specification.substring(colon + 1);
    Model<?> model =
        switch (name) {
          case "register" -> Register.plain(value(parameter));
          case "cas-register" -> Register.withCas(value(parameter));
          case "multi-register" -> new MultiRegister(value(parameter));
          case "semaphore" -> new Semaphore(parameter == null ? 0 : whole(parameter));
          case "leased-lock" ->
              "tokenless".equals(parameter)
                  ? new LeasedMutex(0)
                  : FencedLock.leased(parameter == null ? 0 : part(parameter));
          default -> withoutParameter(name);
        };
    if (parameter != null
        && !Set.of("register", "cas-register", "multi-register", "semaphore", "leased-lock")
            .contains(name)) {
      throw new IllegalArgumentException(
          "model " + name + " takes no parameter, but was given \"" + parameter + "\"");
    }
    return model;
  }

  /** Whether the model is one of those that {@link #named} returns. */
  public static boolean isBuiltIn(Model<?> model) {
    return model instanceof BuiltIn;
  }

  private static Model<?> withoutParameter(String name) {
    return switch (name) {
      case "kv" -> new KeyValue();
      case "mutex" -> new Mutex();
      case "owner-mutex" -> OwnerMutex.plain();
      case "reentrant-mutex" -> OwnerMutex.reentrant();
      case "fenced-lock" -> FencedLock.increasing();
      case "dense-fenced-lock" -> FencedLock.dense();
      case "reentrant-fenced-lock" -> FencedLock.reentrant();
      case "rw-lock" -> new SharedLock();
      case "queue" -> new Queue();
      case "unordered-queue" -> new UnorderedQueue();
      case "set" -> new SetModel();
      case "counter" -> new Counter();
      default ->
          throw new IllegalArgumentException(
              "unknown model \"" + name + "\"; expected one of " + String.join(", ", NAMES));
    };
  }

  private static @Nullable Object value(@Nullable String parameter) {
    if (parameter == null || parameter.equals("nil") || parameter.equals("null")) {
      return parameter == null ? null : Nil.OBSERVED;
    }
    return parameter.matches("-?\\d{1,18}") ? (Object) Long.valueOf(parameter) : parameter;
  }

  private static long whole(String parameter) {
    if (!parameter.matches("\\d{1,18}")) {
      throw new IllegalArgumentException(
          "semaphore limit \"" + parameter + "\"; expected a whole number");
    }
    return Long.parseLong(parameter);
  }

  private static double part(String parameter) {
    if (!parameter.matches("\\d*\\.?\\d+")) {
      throw new IllegalArgumentException(
          "lease tolerance \"" + parameter + "\"; expected a number from 0 to 1, or tokenless");
    }
    return Double.parseDouble(parameter);
  }

  /**
   * The name of the model that the history seems to be about, by its functions and values; empty
   * when no model fits their shapes.
   */
  public static Optional<String> guess(History recorded) {
    return candidates(recorded).stream().findFirst();
  }

  /**
   * The names of the models that the operations admit by their recorded names, beginning with the
   * {@link #guess}. The values may still be bad input to some of them.
   */
  public static List<String> candidates(History recorded) {
    return Guess.candidates(recorded, Models::named);
  }
}
