package io.holdfast.checker.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.definition.EveryOrder;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Queue;
import io.holdfast.checker.queues.QueueOrder.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * The proof of the fast path (checker/proofs/queue-fast-path.md), tried out: every history of up to
 * so many operations in which no element is enqueued twice, with all their intervals and answers,
 * against every order of the second definition. {@code -Dholdfast.exhaustive=5} tries those of five
 * operations too.
 */
class QueueOrderTest {
  private static final int OPERATIONS_MAX = Integer.getInteger("holdfast.exhaustive", 4);

  /** An operation; the elements are numbers from 1 on, in the order of the enqueues. */
  private record Asked(boolean enqueues, Outcome outcome, long element) {}

  private final List<Asked> asked = new ArrayList<>();

  /** Number of the operation at its invocation, less than 0 at its return. */
  private final List<Integer> events = new ArrayList<>();

  private final List<Integer> open = new ArrayList<>();
  private long valid;
  private long invalid;

  @Test
  void everySmallHistoryIsJudgedAsByTheSecondDefinition() {
    goOn(0);
    assertThat(valid).isGreaterThan(1_000);
    assertThat(invalid).isGreaterThan(1_000);
  }

  private void goOn(long elements) {
    for (int i = 0; i < open.size(); i++) {
      int operation = open.remove(i);
      events.add(-1 - operation);
      if (isValid()) {
        goOn(elements);
      }
      events.remove(events.size() - 1);
      open.add(i, operation);
    }
    if (asked.size() == OPERATIONS_MAX) {
      return;
    }
    ask(new Asked(true, Outcome.OK, elements + 1), elements + 1);
    ask(new Asked(true, Outcome.UNKNOWN, elements + 1), elements + 1);
    ask(new Asked(false, Outcome.UNKNOWN, 0), elements);
    ask(new Asked(false, Outcome.FAIL, 0), elements);
    // An element may be returned that is enqueued later, or never.
    for (long element = 1; element <= OPERATIONS_MAX / 2 + 1; element++) {
      ask(new Asked(false, Outcome.OK, element), elements);
    }
  }

  private void ask(Asked operation, long elements) {
    int number = asked.size();
    asked.add(operation);
    events.add(number);
    if (operation.outcome() != Outcome.UNKNOWN) {
      open.add(number);
    }
    goOn(elements);
    open.remove((Integer) number);
    events.remove(events.size() - 1);
    asked.remove(number);
  }

  private boolean isValid() {
    History history = history();
    int[] ids = new int[history.size()];
    Arrays.setAll(ids, id -> id);
    boolean expected = EveryOrder.exists("queue", history);
    QueueOrder order = new QueueOrder(history, ids);
    assertThat(order.result())
        .as("%s", history.operations())
        .isEqualTo(expected ? Result.VALID : Result.INVALID);
    if (expected) {
      valid++;
      Replay.verify(new Queue(), history, ids, order.order());
    } else {
      invalid++;
    }
    return expected;
  }

  /** What has happened so far; what is still open then has no answer yet. */
  private History history() {
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 0; i < events.size(); i++) {
      int event = events.get(i);
      Asked operation = asked.get(event < 0 ? -1 - event : event);
      @Nullable Object element = operation.element() == 0 ? null : operation.element();
      if (event >= 0) {
        String function = operation.enqueues() ? "enqueue" : "dequeue";
        builder.invoke(event, function, "", operation.enqueues() ? element : null, i);
      } else if (operation.outcome() == Outcome.OK) {
        builder.ok(-1 - event, operation.enqueues() ? null : element, i);
      } else {
        builder.fail(-1 - event, null, i);
      }
    }
    return builder.build();
  }
}
