package io.holdfast.checker.truth;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A short run of concurrent clients against one or two objects, which may be faulty. */
final class Run {
  private static final Set<String> REFUSABLE = Set.of("write", "put", "append", "enqueue");

  private static final int LONG_CALLS = 100;

  /** One call, and what became of it. Times count events. */
  static final class Exchange {
    final Call call;
    final int invoked;
    int returned = Integer.MAX_VALUE;

    /** {@code null} if the client got no answer. */
    @Nullable Result result;

    /** The number of this update among those that the service acknowledged. */
    long revision;

    private @Nullable Result executed;

    Exchange(Call call, int invoked) {
      this.call = call;
      this.invoked = invoked;
    }
  }

  final String model;
  final List<String> keys;
  final List<Exchange> exchanges = new ArrayList<>();
  final boolean isFaulty;
  private final Random random;
  private final int faultOdds;

  /** The calls that have taken effect. */
  private final List<Call> log = new ArrayList<>();

  /** No oracle can try all orders of a long run, so only a short faulty one has a known truth. */
  enum Length {
    SHORT,
    LONG,
    LONG_AND_FAULTY
  }

  Run(String model, Random random, Length length) {
    boolean isLong = length != Length.SHORT;
    faultOdds = isLong ? 12 : 3;
    this.model = model;
    this.random = random;
    keys = random.nextBoolean() ? List.of("k") : List.of("k", "m");
    isFaulty = (random.nextInt(3) > 0 && !isLong) || length == Length.LONG_AND_FAULTY;
    Workload workload = new Workload(model, random);
    @Nullable Exchange[] open = new Exchange[random.nextInt(1, 4)];
    int[] processes = {0, 1, 2};
    int count = !isLong ? random.nextInt(3, 9) : isFaulty ? random.nextInt(9, 61) : LONG_CALLS;
    long revision = random.nextInt(2);
    for (int now = 1, completed = 0; completed < count; now++) {
      int client = random.nextInt(open.length);
      Exchange exchange = open[client];
      if (exchange == null) {
        if (exchanges.size() < count) {
          String key = keys.get(random.nextInt(keys.size()));
          open[client] = new Exchange(workload.next(processes[client], key), now);
          exchanges.add(open[client]);
        }
      } else if (random.nextInt(isLong ? 4 * LONG_CALLS : 25) == 0) {
        // As in Jepsen, a client without an answer goes on as a new process.
        processes[client] += processes.length;
        open[client] = null;
        completed++;
      } else if (exchange.executed == null) {
        exchange.executed = execute(exchange.call);
        exchange.revision = exchange.executed.isUpdate() ? revision++ : revision;
      } else {
        exchange.result = exchange.executed;
        exchange.returned = now;
        workload.answered(exchange.call, exchange.result);
        open[client] = null;
        completed++;
      }
    }
  }

  /** A faulty object acts on an earlier state, loses an update, or applies one that it refuses. */
  private Result execute(Call call) {
    boolean fails = isFaulty && random.nextInt(faultOdds) == 0;
    if (REFUSABLE.contains(call.function()) && random.nextInt(6) == 0) {
      if (fails) {
        log.add(call);
      }
      return Result.REFUSED;
    }
    boolean isStale = fails && random.nextBoolean();
    Subject subject = Subject.of(model);
    log.subList(0, isStale ? random.nextInt(log.size() + 1) : log.size()).stream()
        .filter(earlier -> earlier.key().equals(call.key()))
        .forEach(earlier -> subject.execute(earlier, null));
    if (!fails || isStale) {
      log.add(call);
    }
    return subject.execute(call, null);
  }

  /**
   * Whether a correct object can give results that are recorded like these. Tries every order.
   *
   * @param ignoresReplaced whether the values that writes replaced do not count
   */
  boolean isLinearizable(Style style, boolean ignoresReplaced) {
    List<Exchange> all =
        exchanges.stream().filter(it -> !Result.REFUSED.equals(it.result)).toList();

    BiFunction<Call, Result, Style.Answer> recorded =
        (call, result) ->
            style.answer(
                model,
                call,
                ignoresReplaced && result.kind() == Result.Kind.DONE ? Result.DONE : result);
    return keys.stream()
        .map(key -> all.stream().filter(it -> it.call.key().equals(key)).toList())
        .allMatch(ofKey -> canExtend(List.of(), ofKey, recorded));
  }

  /** An exchange in an order, and the result that it aims at. */
  private record Placed(Exchange exchange, @Nullable Result wanted) {}

  private boolean canExtend(
      List<Placed> order, List<Exchange> rest, BiFunction<Call, Result, Style.Answer> recorded) {
    if (rest.stream().allMatch(it -> it.result == null)) {
      return true;
    }
    for (Exchange next : rest) {
      if (rest.stream().anyMatch(other -> other.returned < next.invoked)) {
        continue;
      }
      for (Result wanted : choices(next)) {
        Subject subject = Subject.of(model);
        order.forEach(placed -> subject.execute(placed.exchange.call, placed.wanted));
        Result result = subject.execute(next.call, wanted);
        List<Placed> longer = new ArrayList<>(order);
        longer.add(new Placed(next, wanted));
        if ((next.result == null
                || recorded.apply(next.call, result).equals(recorded.apply(next.call, next.result)))
            && canExtend(longer, rest.stream().filter(it -> it != next).toList(), recorded)) {
          return true;
        }
      }
    }
    return false;
  }

  /** An unanswered call may have got any element. */
  private List<@Nullable Result> choices(Exchange exchange) {
    List<@Nullable Result> choices = new ArrayList<>();
    choices.add(exchange.result);
    if (exchange.result == null && model.equals("unordered-queue")) {
      exchanges.forEach(other -> choices.add(Result.read(other.call.input())));
    }
    return choices;
  }
}
