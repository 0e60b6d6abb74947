package io.holdfast.checker.fuzz;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Random histories of the models that overwrite, of any length and concurrency. */
public final class WriteHistories {
  /** The models. */
  public static final List<String> MODELS =
      List.of("register", "cas-register", "multi-register", "kv", "set");

  /**
   * What a history is like.
   *
   * @param values how many different values are written; 0 for a new one each time
   * @param unanswered the share of operations without an answer
   * @param stale the share of operations that act on an earlier state
   */
  public record Shape(int clients, int operations, int values, double unanswered, double stale) {
    /** A shape that is small enough to try every order. */
    public static Shape small(SplittableRandom random) {
      return new Shape(
          2 + random.nextInt(6),
          4 + random.nextInt(7),
          random.nextBoolean() ? 0 : 2 + random.nextInt(4),
          random.nextInt(3) * 0.2,
          random.nextInt(1, 4) * 0.2);
    }
  }

  private static final int REGISTERS = 3;

  /** They are prefixes and concatenations of each other. */
  private static final List<String> TEXTS = List.of("a", "", "ab", "b", "aa");

  private static final class Call {
    private final String function;
    private final @Nullable Object input;
    private boolean tookEffect;
    private boolean failed;
    private @Nullable Object output;

    Call(String function, @Nullable Object input) {
      this.function = function;
      this.input = input;
    }
  }

  private final String model;
  private final Shape shape;
  private final SplittableRandom random;

  /** Every state so far. A register or text is in cell 0; a set's cells are its elements. */
  private final List<Map<Long, Object>> states = new ArrayList<>(List.of(Map.of()));

  private long written;

  private WriteHistories(String model, Shape shape, SplittableRandom random) {
    this.model = model;
    this.shape = shape;
    this.random = random;
  }

  /** A history on one key. It is valid if no operation is stale. */
  public static History history(String model, Shape shape, SplittableRandom random) {
    return new WriteHistories(model, shape, random).history();
  }

  private History history() {
    HistoryBuilder builder = new HistoryBuilder();
    @Nullable Call[] open = new Call[shape.clients()];
    List<Call> delayed = new ArrayList<>();
    if (model.equals("multi-register")) {
      // A read of null would match every value.
      Call first =
          new Call(
              "txn", LongStream.range(0, REGISTERS).mapToObj(r -> List.of("w", r, 0L)).toList());
      execute(first);
      states.remove(0);
      builder.invoke(0, first.function, "", first.input, 0);
      builder.ok(0, first.output, 0);
    }
    int invoked = 0;
    int completed = 0;
    for (long now = 0; completed < shape.operations(); now++) {
      int client = random.nextInt(open.length);
      Call call = open[client];
      if (!delayed.isEmpty() && random.nextInt(8) == 0) {
        execute(delayed.remove(random.nextInt(delayed.size())));
      }
      if (call == null) {
        if (invoked++ < shape.operations()) {
          call = call();
          open[client] = call;
          builder.invoke(client, call.function, "", call.input, now);
        }
      } else if (!call.tookEffect && random.nextDouble() >= shape.unanswered() / 2) {
        execute(call);
      } else {
        open[client] = null;
        completed++;
        if (!call.tookEffect && random.nextBoolean()) {
          delayed.add(call);
        }
        if (!call.tookEffect || random.nextDouble() < shape.unanswered() / 2) {
          builder.info(client, now);
        } else if (call.failed) {
          builder.fail(client, null, now);
        } else {
          builder.ok(client, call.output, now);
        }
      }
    }
    return builder.build();
  }

  private Long fresh() {
    return shape.values() == 0 ? ++written : random.nextLong(shape.values());
  }

  private Long known() {
    return shape.values() == 0 ? Math.max(0, written - random.nextInt(3)) : fresh();
  }

  /** One of a register's repeated values is the initial one. */
  private static @Nullable Long value(Long number) {
    return number == 0 ? null : number;
  }

  private String text(Long number) {
    return shape.values() == 0 ? number + ";" : TEXTS.get(number.intValue() % TEXTS.size());
  }

  private Call call() {
    int choice = random.nextInt(10);
    return switch (model) {
      case "register" -> choice < 5 ? new Call("read", null) : new Call("write", value(fresh()));
      case "cas-register" ->
          choice < 3
              ? new Call("read", null)
              : choice < 7
                  ? new Call("write", value(fresh()))
                  : new Call("cas", Arrays.asList(value(known()), value(fresh())));
      case "kv" ->
          switch (choice) {
            case 0, 1, 2 -> new Call("get", null);
            case 3, 4 -> new Call("put", text(fresh()));
            case 5, 6, 7 -> new Call("append", text(fresh()));
            case 8 -> new Call("cas", List.of(text(known()), text(fresh())));
            default -> new Call(random.nextBoolean() ? "delete" : "get", null);
          };
      case "set" ->
          choice < 2
              ? new Call("read", null)
              : new Call(
                  choice < 4 ? "contains" : choice < 7 ? "add" : "remove",
                  random.nextLong(REGISTERS));
      default -> new Call("txn", transaction(choice));
    };
  }

  private List<Object> transaction(int choice) {
    List<Object> accesses = new ArrayList<>();
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      boolean reads = choice < 3 || (choice < 6 && random.nextBoolean());
      Long register = random.nextLong(REGISTERS);
      accesses.add(reads ? Arrays.asList("r", register, null) : List.of("w", register, fresh()));
    }
    return accesses;
  }

  private void execute(Call call) {
    call.tookEffect = true;
    boolean isStale = random.nextDouble() < shape.stale();
    int back = isStale ? random.nextInt(Math.min(states.size(), 4 * shape.clients())) : 0;
    Map<Long, Object> before = states.get(states.size() - 1 - back);
    Map<Long, Object> cells = new HashMap<>(before);
    Object held = cells.getOrDefault(0L, model.equals("kv") ? "" : null);
    switch (call.function) {
      case "read", "get" -> call.output = model.equals("set") ? elements(cells.keySet()) : held;
      case "write", "put" -> cells.put(0L, call.input);
      case "append" -> cells.put(0L, (String) held + call.input);
      case "delete" -> cells.clear();
      case "cas" -> {
        List<?> pair = (List<?>) Objects.requireNonNull(call.input);
        call.failed = !Objects.equals(pair.get(0), held);
        if (!call.failed) {
          cells.put(0L, pair.get(1));
        }
      }
      case "contains" -> call.output = cells.containsKey((Long) call.input);
      case "add", "remove" -> {
        Long element = (Long) call.input;
        boolean changed =
            call.function.equals("add")
                ? cells.put(element, true) == null
                : cells.remove(element) != null;
        call.output = random.nextInt(3) == 0 ? changed : null;
      }
      default -> call.output = execute((List<?>) Objects.requireNonNull(call.input), cells);
    }
    if (!cells.equals(before)) {
      states.add(cells);
    }
  }

  private static List<Long> elements(Set<Long> set) {
    return List.copyOf(new TreeSet<>(set));
  }

  private static List<Object> execute(List<?> transaction, Map<Long, Object> cells) {
    List<Object> completed = new ArrayList<>();
    for (Object item : transaction) {
      List<?> access = (List<?>) item;
      Long register = (Long) access.get(1);
      if (access.get(0).equals("w")) {
        cells.put(register, access.get(2));
      }
      completed.add(Arrays.asList(access.get(0), register, cells.get(register)));
    }
    return completed;
  }
}
