package io.holdfast.checker.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.locks.ForcedOrder.Result;
import io.holdfast.checker.model.ForcedOrderModel;
import io.holdfast.checker.model.LockRules;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.verdict.Conclusion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The proof of the fast path (checker/proofs/lock-fast-path.md), tried out: every history of up to
 * so many operations, with all their intervals, processes and answers. {@code
 * -Dholdfast.exhaustive=4} tries those of four operations too, eight million, in a minute.
 */
class ForcedOrderTest {
  private static final int OPERATIONS_MAX = Integer.getInteger("holdfast.exhaustive", 3);
  private static final int PROCESSES_MAX = 3;
  private static final int TOKENS = 2;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** What one operation asks and is told. */
  private record Kind(
      String function, @Nullable LockValue input, Outcome outcome, @Nullable LockValue output) {}

  /** An invocation if there is a kind, else a return. */
  private record Event(int process, @Nullable Kind kind) {}

  @ParameterizedTest
  @ValueSource(strings = {"owner-mutex", "fenced-lock", "dense-fenced-lock", "leased-lock"})
  void theSweepAgreesWithTheSearchOnEveryHistory(String name) {
    Model<?> model = Models.named(name);
    LockRules rules = Objects.requireNonNull(((ForcedOrderModel) model).forcedOrder());
    List<Kind> kinds = kinds(rules);
    LongAdder decided = new LongAdder();
    LongAdder all = new LongAdder();
    // Each first operation has a share of the histories, so that all processors have work.
    kinds.parallelStream()
        .forEach(
            first -> {
              Enumeration<?> enumeration = new Enumeration<>(model, rules, kinds);
              enumeration.invoke(0, first);
              decided.add(enumeration.decided);
              all.add(enumeration.all);
            });
    assertThat(decided.sum()).isGreaterThan(all.sum() / 3);
  }

  private static List<Kind> kinds(LockRules rules) {
    List<Kind> kinds = new ArrayList<>();
    kinds.add(new Kind("tryAcquire", null, Outcome.FAIL, null));
    kinds.add(new Kind("acquire", null, Outcome.UNKNOWN, null));
    for (long token = 1; token <= (rules.tokens() ? TOKENS : 1); token++) {
      LockValue named = rules.tokens() ? LockValue.token(token) : null;
      LockValue granted = rules.leases() ? LockValue.lease(token, 2) : named;
      kinds.add(new Kind("acquire", null, Outcome.OK, granted));
      kinds.add(new Kind("release", named, Outcome.OK, null));
      kinds.add(new Kind("release", named, Outcome.FAIL, null));
      kinds.add(new Kind("release", named, Outcome.UNKNOWN, null));
      if (rules.tokens()) {
        kinds.add(new Kind("read", null, Outcome.OK, named));
      }
      if (rules.leases()) {
        kinds.add(new Kind("keepAlive", named, Outcome.OK, null));
      }
    }
    if (rules.tokens()) {
      kinds.add(new Kind("read", null, Outcome.OK, LockValue.token(0)));
    }
    return kinds;
  }

  /** All histories that go on from some first events. */
  private static final class Enumeration<S> {
    private final Model<S> model;
    private final LockRules rules;
    private final List<Kind> kinds;
    private final List<Event> events = new ArrayList<>();
    private final @Nullable Kind[] open = new Kind[PROCESSES_MAX];
    private int operations;
    private long all;
    private long decided;

    Enumeration(Model<S> model, LockRules rules, List<Kind> kinds) {
      this.model = model;
      this.rules = rules;
      this.kinds = kinds;
    }

    private void invoke(int process, Kind kind) {
      events.add(new Event(process, kind));
      operations++;
      // A process whose request has an unknown outcome may go on at once.
      open[process] = kind.outcome() == Outcome.UNKNOWN ? null : kind;
      goOn();
      open[process] = null;
      operations--;
      events.remove(events.size() - 1);
    }

    /**
     * Judges what has happened so far, and goes on unless it contradicts itself: whatever follows,
     * it still does.
     */
    private void goOn() {
      Event last = events.get(events.size() - 1);
      boolean isNews = last.kind() == null || last.kind().outcome() == Outcome.UNKNOWN;
      if (isNews && !isValid()) {
        return;
      }
      for (int process = 0; process < PROCESSES_MAX; process++) {
        Kind kind = open[process];
        if (kind != null) {
          events.add(new Event(process, null));
          open[process] = null;
          goOn();
          open[process] = kind;
          events.remove(events.size() - 1);
        }
      }
      if (operations < OPERATIONS_MAX) {
        int used = events.stream().mapToInt(Event::process).max().orElse(0) + 1;
        for (int process = 0; process <= Math.min(used, PROCESSES_MAX - 1); process++) {
          if (open[process] == null) {
            for (Kind kind : kinds) {
              invoke(process, kind);
            }
          }
        }
      }
    }

    private boolean isValid() {
      History history = history();
      int[] ids = new int[history.size()];
      Arrays.setAll(ids, id -> id);
      Result result = new ForcedOrder(history, ids, rules).result();
      PartitionSearch<S> search =
          new PartitionSearch<>(model, history, ids, new MemoryBudget(1L << 30));
      boolean isValid = search.run(Long.MAX_VALUE / 2).orElseThrow() == Conclusion.VALID;
      all++;
      if (result != Result.NEEDS_SEARCH) {
        decided++;
        if (isValid != (result == Result.VALID)) {
          throw new AssertionError("the sweep says " + result + ": " + history.operations());
        }
      }
      return isValid;
    }

    /** What has happened so far; what is still open then has no answer yet. */
    private History history() {
      HistoryBuilder builder = new HistoryBuilder();
      Kind[] asked = new Kind[PROCESSES_MAX];
      long nanos = 0;
      for (Event event : events) {
        Kind kind = event.kind();
        if (kind == null) {
          Kind answered = Objects.requireNonNull(asked[event.process()]);
          if (answered.outcome() == Outcome.OK) {
            builder.ok(event.process(), answered.output(), nanos);
          } else {
            builder.fail(event.process(), answered.output(), nanos);
          }
        } else {
          builder.invoke(event.process(), kind.function(), "", kind.input(), nanos);
          asked[event.process()] = kind;
          if (kind.outcome() == Outcome.UNKNOWN) {
            builder.info(event.process(), nanos);
          }
        }
        nanos += NANOS_PER_MILLI;
      }
      return builder.build();
    }
  }
}
