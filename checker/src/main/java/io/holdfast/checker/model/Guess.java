package io.holdfast.checker.model;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.vocabulary.Observed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the models that the names of a history's operations admit, and the likeliest of them. */
final class Guess {
  private static final String TOKENLESS = "leased-lock:tokenless";

  private final History history;

  /** The names as they were recorded. */
  private final List<String> names;

  private Guess(History history, List<String> names) {
    this.history = history;
    this.names = names;
  }

  /** The models that the recorded names admit, the most likely first; empty if none fits. */
  static List<String> candidates(History recorded, Function<String, Model<?>> models) {
    Draft draft;
    try {
      draft = recorded.rereadAs(Functions::usual).normalized();
    } catch (HistoryException leftToTheCheck) {
      draft = recorded.normalized();
    }
    draft.renameFunctions(Functions::usual);
    Guess guess = new Guess(draft.build(), recorded.recordedFunctions());
    String likeliest = guess.name();
    if (likeliest == null) {
      return List.of();
    }
    List<String> candidates = new ArrayList<>(List.of(likeliest));
    for (String other : guess.rivals(likeliest)) {
      if (!candidates.contains(other) && guess.isKnownTo(models.apply(other))) {
        candidates.add(other);
      }
    }
    return candidates;
  }

  /** The models that share names with this one, and can differ from it about this history. */
  private List<String> rivals(String likeliest) {
    return switch (likeliest) {
      case "owner-mutex" -> List.of("mutex");
      case TOKENLESS -> List.of("owner-mutex", "mutex");

      case "set", "counter", "kv", "queue", "register" -> {
        List<String> rivals = new ArrayList<>();
        if (!likeliest.equals("counter")) {
          rivals.add("set");
        }
        if (isRecorded("insert")) {
          rivals.add("kv");
        }
        if (likeliest.equals("kv") ? isRecorded("insert") : !isRecorded("insert")) {
          rivals.add("counter");
        }
        if (mayBeQueue()) {
          rivals.add("queue");
        }
        if (likeliest.equals("queue")) {
          rivals.add("unordered-queue");
        }
        yield rivals;
      }
      default -> List.of();
    };
  }

  private boolean isRecorded(String name) {
    return names.stream().anyMatch(it -> Functions.folded(it).equals(name));
  }

  private boolean isKnownTo(Model<?> model) {
    return model instanceof BuiltIn<?> builtIn
        && names.stream()
            .allMatch(it -> builtIn.vocabulary().find(Functions.of(model, it)) != null);
  }

  /** One stale read or lost write looks like a dequeue, so {@code get} needs two of each. */
  private boolean mayBeQueue() {
    if (isRecorded("set")) {
      return false;
    }
    return (isRecorded("get") && !has("enqueue", "dequeue"))
        ? all("get", "read").limit(2).count() + all("put", "add").limit(2).count() == 4
        : !has("put") || isRecorded("insert");
  }

  /** A TTL of 0 or -1 usually asks for a hold that does not expire. */
  private static boolean asksForLease(@Nullable Object input) {
    Object ttl = input instanceof LockValue lock ? lock.field("ttl") : field(input, "ttl");
    return ttl instanceof String || (ttl instanceof Number length && length.doubleValue() > 0);
  }

  private @Nullable String name() {
    if (has("acquire", "tryAcquire")) {
      return lock();
    }
    if (has("txn") || all("read").limit(1).anyMatch(read -> readsBySteps(read.input()))) {
      return "multi-register";
    }
    if (has("enqueue", "dequeue")) {
      // A "take" that returns something, with nothing put in, is no queue's.
      return has("enqueue", "put", "add")
              || all("dequeue").allMatch(it -> it.output() == null || it.input() == null)
          ? "queue"
          : null;
    }
    if (has("increment", "decrement", "addAndGet")) {
      return "counter";
    }
    if (has("add", "contains")) {
      return !reads(Long.class::isInstance) && all("add").noneMatch(this::returnsCount)
          ? "set"
          : isRecorded("insert") && !isRecorded("add") ? "kv" : "counter";
    }
    if (namesKeysInArguments()
        || (has("append") && reads(it -> it instanceof List || it instanceof Map))) {
      return null;
    }
    if (has("get", "put", "append", "delete")) {
      return "kv";
    }
    return has("cas") ? "cas-register" : has("write", "read") ? "register" : null;
  }

  /** Whether its result is a number that is no echo, and no yes or no of a set. */
  private boolean returnsCount(Operation add) {
    Object result = add.output() instanceof Observed observed ? observed.recorded() : add.output();
    return add.input() instanceof Long
        && result instanceof Long count
        && (count.equals(add.input()) ? !history.hasEchoes() : count != 0 && count != 1)
        && !has("contains", "remove")
        && !reads(List.class::isInstance);
  }

  private boolean has(String... functions) {
    return Stream.of(functions).anyMatch(history.functions()::contains);
  }

  private Stream<Operation> all(String... functions) {
    int[] ids = Stream.of(functions).mapToInt(history.functions()::indexOf).toArray();
    return IntStream.range(0, has(functions) ? history.size() : 0)
        .filter(
            id -> history.functionId(id) == ids[0] || history.functionId(id) == ids[ids.length - 1])
        .mapToObj(history::operation);
  }

  private boolean reads(Predicate<@Nullable Object> shape) {
    return all("read", "get").anyMatch(read -> shape.test(read.output()));
  }

  /** Whether a read is invoked with steps of a transaction, as {@code [[:r :x nil]]}. */
  private static boolean readsBySteps(@Nullable Object input) {
    return input instanceof List<?> steps
        && !steps.isEmpty()
        && steps.get(0) instanceof List<?> step
        && step.size() == 3
        && ("r".equals(step.get(0)) || "read".equals(step.get(0)));
  }

  /** Whether it is a map, in which {@code put [k v]} is followed by {@code get k} returning v. */
  private boolean namesKeysInArguments() {
    if (!all("write", "put").allMatch(write -> write.input() instanceof List)) {
      return false;
    }
    Set<@Nullable Object> pairs = new HashSet<>();
    all("write", "put").forEach(write -> pairs.add(write.input()));
    return all("read", "get")
        .anyMatch(
            read ->
                read.input() != null
                    && read.output() != null
                    && pairs.contains(List.of(read.input(), read.output())));
  }

  private String lock() {
    boolean tokens = false;
    boolean leases = has("keepAlive");
    for (int id = 0; id < history.size(); id++) {
      tokens |= history.outputToken(id) > 0;
      leases |= history.outputTtlMillis(id) != LockValue.NONE;
      leases = leases || (history.hasInput(id) && asksForLease(history.operation(id).input()));
      if (history.inputsPlainLock(id) && history.outputsPlainLock(id)) {
        continue;
      }
      Operation operation = history.operation(id);
      for (String name : List.of("token", "fence")) {
        // The model must reject a token that is no number, not ignore it.
        Object token = field(operation.output(), name);
        tokens |= token != null && !(token instanceof Long number && number <= 0);
      }
      leases |= field(operation.output(), "ttl") != null;
      LockValue asked = operation.input() instanceof LockValue lock ? lock : LockValue.token(0);
      if (asked.mode() != null || field(operation.input(), "mode") != null) {
        return "rw-lock";
      }
      if (asked.permits() != LockValue.NONE
          || asked.limit() != LockValue.NONE
          || field(operation.input(), "permits") != null
          || field(operation.input(), "limit") != null) {
        return "semaphore";
      }
    }
    if (!tokens) {
      // A history that records its expiries needs no clock.
      boolean expireUnseen = leases && (has("keepAlive") || !has("expire"));
      return expireUnseen && history.isTimed() && !history.isDisordered()
          ? TOKENLESS
          : "owner-mutex";
    }
    return leases && history.isTimed() ? "leased-lock" : "fenced-lock";
  }

  private static @Nullable Object field(@Nullable Object value, String name) {
    if (value instanceof Map<?, ?> map) {
      for (Map.Entry<?, ?> field : map.entrySet()) {
        if (String.valueOf(field.getKey()).strip().equalsIgnoreCase(name)) {
          return field.getValue();
        }
      }
    }
    return null;
  }
}
