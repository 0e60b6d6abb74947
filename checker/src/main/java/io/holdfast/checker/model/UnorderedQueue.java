package io.holdfast.checker.model;

import static io.holdfast.checker.history.PlainValues.shown;
import static io.holdfast.checker.vocabulary.Declaration.operation;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.verdict.Violation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A multiset, as in Knossos' {@code unordered-queue}: {@code dequeue} returns any element that was
 * enqueued and not yet dequeued. A {@code dequeue} that failed found the queue empty.
 *
 * <p>The state maps each element to the number of its copies.
 */
final class UnorderedQueue extends BuiltIn<Table> implements Hindsight<Table> {
  UnorderedQueue() {
    super("unordered-queue", Queue.VOCABULARY);
  }

  @Override
  public Table initial() {
    return Table.EMPTY;
  }

  @Override
  public Step<Table> step(Table state, Operation operation) {
    if (operation.function().equals("enqueue")) {
      return Step.to(changed(state, operation.input(), 1));
    }
    if (operation.outcome() == Outcome.FAIL) {
      return state.size() == 0
          ? Step.to(state)
          : Step.refused(
              Violation.LOST_UPDATE,
              () -> "it found the queue empty while " + describeState(state));
    }
    if (operation.outcome() == Outcome.UNKNOWN && state.size() > 0) {
      return Step.toAny(state.entries().stream().map(it -> changed(state, it.key(), -1)).toList());
    }
    return state.find(operation.output()) != null
        ? Step.to(changed(state, operation.output(), -1))
        : Step.refused(
            Violation.OUT_OF_ORDER,
            () -> "it returned " + shown(operation.output()) + ", which is not in the queue");
  }

  private static Table changed(Table state, @Nullable Object element, long by) {
    Table.Entry entry = state.find(element);
    long copies = by + (entry == null ? 0 : (Long) Objects.requireNonNull(entry.value()));
    return copies == 0 ? state.without(element) : state.with(element, copies);
  }

  /**
   * Leaves out unanswered operations that cannot help: an enqueue of an element that no dequeue
   * returned, and every dequeue unless one found the queue empty.
   */
  @Override
  public List<Operation> withoutNames(List<Operation> operations) {
    Set<@Nullable Object> returned = new HashSet<>();
    boolean foundEmpty = false;
    for (Operation operation : operations) {
      if (operation.function().equals("dequeue")) {
        returned.add(operation.output());
        foundEmpty |= operation.outcome() == Outcome.FAIL;
      }
    }
    List<Operation> useful = new ArrayList<>();
    for (Operation operation : operations) {
      boolean enqueues = operation.function().equals("enqueue");
      if (!operation.isPending()
          || (enqueues ? returned.contains(operation.input()) : foundEmpty)) {
        useful.add(operation);
      }
    }
    return useful;
  }

  @Override
  public List<Operation> informed(List<Operation> operations, IntPredicate certain) {
    return operations;
  }

  @Override
  public String describeState(Table state) {
    return switch (state.size()) {
      case 0 -> "the queue is empty";
      case 1 -> "the queue holds " + shown(state.entries().get(0).key());
      default -> "the queue holds " + state.size() + " different elements";
    };
  }

  @Override
  public long estimatedBytes(Table state) {
    return 512;
  }
}
