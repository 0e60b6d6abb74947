package io.holdfast.checker.search;

import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Hindsight;
import io.holdfast.checker.model.Lookahead;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Overwriting;
import io.holdfast.checker.time.Deadline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one partition that had an effect or observed something, in the order of their
 * invocations. Keeps the answers that a search needs often.
 *
 * @param <S> type of the model's states
 */
final class Operations<S> {
  final Model<S> model;
  final Operation[] all;
  final int[] invokedAt;
  final int[] returnedAt;
  final boolean[] readOnly;

  /** Number of the class of operations that the model treats alike. */
  final int[] kind;

  final int kinds;

  /** Those that returned, in the order of their returns. */
  final int[] byReturn;

  /** The model as one that can look ahead, if it can. */
  final @Nullable Lookahead<S> lookahead;

  /** Whether the state shows only in what the read-only ones among these operations return. */
  final boolean onlyReadsTell;

  /** The most progress at which each may fit; empty when the model counts none. */
  final long[] lastChances;

  /** Those that have a last chance, the earliest first. */
  final int[] byLastChance;

  /** The model as one that knows a whole history, if it does. */
  final @Nullable Hindsight<S> hindsight;

  /** Whether the operation is a reset; empty when the model cannot look ahead. */
  final boolean[] reset;

  /** Whether the operation may lead back; empty when the model cannot look ahead. */
  final boolean[] leadsBack;

  /** The cells of the operations; {@code null} unless the model has cells. */
  final @Nullable Footprints<S> footprints;

  /** Number of each signature met; shared by all that were made from the same operations. */
  private final Map<Object, Integer> kindsSeen;

  /** Takes what is relevant of the operations with these ids, ascending. */
  Operations(Model<S> model, History history, int[] ids) {
    this(model, relevant(model, history, ids), new HashMap<>());
  }

  private Operations(Model<S> model, List<Operation> operations, Map<Object, Integer> kindsSeen) {
    this.model = model;
    this.kindsSeen = kindsSeen;
    all = operations.toArray(new Operation[0]);
    hindsight = hindsight(model);
    lastChances = hindsight == null ? new long[0] : hindsight.lastChances(operations);
    byLastChance = orderByLastChance();
    int size = all.length;
    invokedAt = new int[size];
    returnedAt = new int[size];
    readOnly = new boolean[size];
    kind = new int[size];
    lookahead = lookahead(model);
    onlyReadsTell =
        lookahead != null
            && lookahead.onlyReadsTell()
            && operations.stream().noneMatch(lookahead::readsAndWrites);
    reset = new boolean[lookahead == null ? 0 : size];
    leadsBack = new boolean[reset.length];
    for (int i = 0; i < size; i++) {
      Deadline.tick();
      Integer known = kindsSeen.putIfAbsent(signature(all[i]), kindsSeen.size());
      kind[i] = known == null ? kindsSeen.size() - 1 : known;
      invokedAt[i] = all[i].invokedAt();
      returnedAt[i] = all[i].returnedAt();
      readOnly[i] = model.isReadOnly(all[i]);
      if (lookahead != null) {
        reset[i] = lookahead.isReset(all[i]);
        leadsBack[i] = lookahead.leadsBack(all[i]);
      }
    }
    kinds = kindsSeen.size();
    byReturn = orderByReturn();
    footprints =
        hindsight == null && model instanceof Overwriting<S> cells
            ? new Footprints<>(cells, this)
            : null;
  }

  /** An object that spans keys may treat each key differently, whatever its signatures say. */
  private Object signature(Operation operation) {
    Object signature = model.signature(operation);
    return model.isPartitionedByKey() ? signature : Arrays.asList(operation.key(), signature);
  }

  private static <S> List<Operation> relevant(Model<S> model, History history, int[] ids) {
    List<Operation> relevant = new ArrayList<>(ids.length);
    for (int id : ids) {
      Operation operation = history.operation(id);
      if (Replay.counts(model, operation)) {
        relevant.add(operation);
      }
    }
    Hindsight<S> hindsight = hindsight(model);
    return hindsight == null ? relevant : hindsight.withoutNames(relevant);
  }

  /**
   * The same operations under the same numbers, with what the answers of some of them tell about
   * those of unknown outcome.
   */
  Operations<S> informedBy(IntPredicate certain) {
    List<Operation> plain = Arrays.asList(all);
    if (hindsight == null || plain.stream().noneMatch(Operation::isPending)) {
      return this;
    }
    List<Operation> informed = hindsight.informed(plain, certain);
    return informed.equals(plain) ? this : new Operations<>(model, informed, kindsSeen);
  }

  @SuppressWarnings("unchecked")
  private static <S> @Nullable Lookahead<S> lookahead(Model<S> model) {
    return model instanceof Lookahead<?> lookahead ? (Lookahead<S>) lookahead : null;
  }

  @SuppressWarnings("unchecked")
  private static <S> @Nullable Hindsight<S> hindsight(Model<S> model) {
    return model instanceof Hindsight<?> hindsight ? (Hindsight<S>) hindsight : null;
  }

  /** Whether it counts as returned only because another operation shows that it had an effect. */
  boolean isInferred(int operation) {
    return all[operation].outcome() == Outcome.UNKNOWN && returnedAt[operation] != Operation.NEVER;
  }

  private int[] orderByLastChance() {
    return IntStream.range(0, lastChances.length)
        .filter(i -> lastChances[i] != Long.MAX_VALUE)
        .boxed()
        .sorted(Comparator.comparingLong(i -> lastChances[i]))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  /** An inferred one comes before the one that shows it. */
  private int[] orderByReturn() {
    long[] keys = new long[all.length];
    int count = 0;
    for (int i = 0; i < all.length; i++) {
      if (returnedAt[i] != Operation.NEVER) {
        keys[count++] = ((long) returnedAt[i] << 32) | (isInferred(i) ? 0 : 1L << 31) | i;
      }
    }
    Arrays.sort(keys, 0, count);
    int[] order = new int[count];
    for (int i = 0; i < count; i++) {
      order[i] = (int) keys[i] & Integer.MAX_VALUE;
    }
    return order;
  }

  int size() {
    return all.length;
  }

  /** Number of the operation with this id; -1 when it says nothing or is not among them. */
  int indexOf(int id) {
    int low = 0;
    int high = all.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (all[middle].id() == id) {
        return middle;
      }
      if (all[middle].id() < id) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }
}
