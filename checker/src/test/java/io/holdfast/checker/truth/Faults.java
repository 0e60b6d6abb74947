package io.holdfast.checker.truth;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Changes the events of a run. */
public final class Faults {
  private static final long NEW_PROCESS = 999;

  /** The places of an operation's two events. */
  public record Pair(int call, int completion) {}

  private Faults() {}

  /** The operations that have a completion. */
  public static List<Pair> operations(List<Map<String, @Nullable Object>> events) {
    Map<@Nullable Object, Integer> open = new HashMap<>();
    List<Pair> operations = new ArrayList<>();
    for (int place = 0; place < events.size(); place++) {
      Integer call = open.remove(events.get(place).get("process"));
      if (call == null) {
        open.put(events.get(place).get("process"), place);
      } else {
        operations.add(new Pair(call, place));
      }
    }
    operations.sort((one, other) -> one.call() - other.call());
    return operations;
  }

  /**
   * Repeats a request after all others, on its own key or a new one, with a result that no
   * operation can explain. That cannot make a history linearizable, whatever the result means.
   */
  public static List<Map<String, @Nullable Object>> withImpossibleResult(
      List<Map<String, @Nullable Object>> events, Random random) {
    List<Pair> operations = operations(events);
    Pair copied = operations.get(random.nextInt(operations.size()));
    Map<String, @Nullable Object> call = new LinkedHashMap<>(events.get(copied.call()));
    call.put("process", NEW_PROCESS);
    call.put("time", (Long) Objects.requireNonNull(events.get(events.size() - 1).get("time")) + 1);
    if (random.nextInt(4) == 0) {
      call.put("key", "new");
    }
    Map<String, @Nullable Object> completion = new LinkedHashMap<>(call);
    completion.put("type", "ok");
    completion.put("value", changed(events.get(copied.completion()).get("value"), random));
    List<Map<String, @Nullable Object>> longer = new ArrayList<>(events);
    longer.add(call);
    longer.add(completion);
    return longer;
  }

  /** The value with one of its parts replaced by one that no run has. */
  public static Object changed(@Nullable Object value, Random random) {
    if (value instanceof List<?> list && !list.isEmpty()) {
      List<@Nullable Object> copy = new ArrayList<>(list);
      int place = random.nextInt(copy.size());
      copy.set(place, changed(copy.get(place), random));
      return copy;
    }
    if (value instanceof Map<?, ?> map) {
      Map<Object, @Nullable Object> copy = new LinkedHashMap<>(map);
      copy.put("token", 4040L);
      return copy;
    }
    boolean isNumber =
        value instanceof Number
            ? random.nextInt(8) > 0
            : !(value instanceof String) && random.nextBoolean();
    return isNumber ? (Object) 4040L : "zz";
  }

  /** Results of the same type as the right one: its opposite, nil, or that of another call. */
  static List<Result> otherResults(Run run, Call call, Result right) {
    List<Result> others = new ArrayList<>();
    if (call.function().equals("acquire")
        && !right.equals(Result.REFUSED)
        && !Lock.hasTokens(run.model)) {
      return others; // Its failure observes nothing.
    }
    if (right.value() instanceof Boolean answer
        && right.kind() != Result.Kind.READ
        && right.kind() != Result.Kind.DONE) {
      boolean grantsToken = Lock.hasTokens(run.model) && call.function().equals("tryAcquire");
      others.add(
          grantsToken
              ? new Result(Result.Kind.GRANTED, 9L)
              : new Result(
                  right.kind(), !answer, call.function().equals("cas") ? right.seen() : null));
    } else if (call.function().equals("txn") && right.value() instanceof List<?> steps) {
      for (Object found : Arrays.asList(null, "zz")) {
        others.add(
            Result.read(
                steps.stream()
                    .map(it -> (List<?>) it)
                    .map(it -> it.get(0).equals("r") ? Arrays.asList("r", it.get(1), found) : it)
                    .toList()));
      }
      return others;
    } else if (right.kind() == Result.Kind.READ && !run.model.matches("counter|set")) {
      others.add(
          call.function().equals("dequeue")
              ? new Result(Result.Kind.EMPTY, null)
              : Result.read(null));
    }
    for (Run.Exchange other : run.exchanges) {
      if (other.result != null && other.call.function().equals(call.function())) {
        others.add(other.result);
      }
    }
    return others;
  }
}
