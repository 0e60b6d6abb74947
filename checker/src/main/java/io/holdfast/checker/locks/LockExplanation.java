package io.holdfast.checker.locks;

import io.holdfast.checker.explain.Narrator;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.FencedLock;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Evidence.GoodPrefix;
import io.holdfast.checker.verdict.Evidence.Refusal;
import io.holdfast.checker.verdict.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Explains why a sweep got stuck: what the accused operation needed, what had certainly happened
 * before it, and what had certainly not.
 *
 * @param <S> type of the model's states
 */
public final class LockExplanation<S> {
  /** In a longer history the minimal sub-history is looked for among this many operations. */
  private static final int WINDOW = 400;

  private final Model<S> model;
  private final History history;
  private final int[] ids;
  private final ForcedOrder order;
  private final Holds holds;
  private final Narrator narrator;
  private final int accused;

  /** Zone when the accused operation was invoked, and the operation that had made it so. */
  private final int zoneBefore;

  private final int shownBy;

  /** Explains the failed sweep over the operations with these ids. */
  public LockExplanation(Model<S> model, History history, int[] ids, ForcedOrder order) {
    this.model = model;
    this.history = history;
    this.ids = ids;
    this.order = order;
    holds = order.holds;
    narrator = new Narrator(model, history);
    accused = order.stuckAt;
    order.sweep(accused);
    zoneBefore = order.zone();
    shownBy = order.enteredBy();
    order.sweep(-1);
  }

  /**
   * The counterexample.
   *
   * @param soon when to stop and use a sub-history that is not minimal
   */
  public Counterexample counterexample(Deadline soon) {
    Violation violation = violation();
    String reason = reason(violation);
    SortedSet<Integer> involved = involved();
    int[] prefix = order.order();
    Replay<S> replay = new Replay<>(model);
    boolean[] placed = new boolean[history.size()];
    for (int id : prefix) {
      replay.apply(history.operation(id));
      placed[id] = true;
    }
    PartitionSearch.Core core = core(involved, soon);
    int decisive = decisive();
    int inferred = decisive >= 0 && history.outcome(decisive) == Outcome.UNKNOWN ? decisive : -1;
    int blamed = narrator.inferring(inferred).blamed(ids[accused], decisive, core.ids());
    if (blamed >= 0) {
      involved.add(blamed);
    }
    int[] story = involved.stream().mapToInt(Integer::intValue).toArray();
    Narrator teller = narrator.inferring(inferred).about(story);
    return new Counterexample(
        violation,
        teller.summary(ids[accused], reason, decisive, core.ids()),
        teller.steps(story, ids[accused], reason, decisive, blamed),
        blamed,
        core.ids(),
        core.proven(),
        new GoodPrefix(prefix, replay.describe()),
        refusals(replay, placed),
        inferred);
  }

  private PartitionSearch.Core core(SortedSet<Integer> involved, Deadline soon) {
    int[] suspects = accusedLast(involved);
    int[] near = fromFirstHold(involved);
    int[] window = window(involved);
    int[] ends = ends(involved, window);
    if (near.length > 0) {
      PartitionSearch.Core core =
          PartitionSearch.minimize(model, history, near, suspects, soon, ends(involved, near));
      if (core.proven() && !PartitionSearch.isPossible(model, history, window, core, soon, ends)) {
        return core;
      }
    }
    return PartitionSearch.minimize(model, history, window, suspects, soon, ends);
  }

  private Violation violation() {
    Holds.Contradiction known = holds.contradictions.get(accused);
    if (known != null) {
      return known.violation();
    }
    return switch (holds.kinds[accused]) {
      case Kind.BUSY -> Violation.BUSY_WHILE_FREE;
      case Kind.NOT_HELD -> Violation.RELEASE_REFUSED;
      case Kind.FREE -> Violation.STALE_READ;
      case Kind.HELD ->
          switch (holds.function(accused)) {
            case 'g' -> Violation.STALE_READ;
            case 'k' -> Violation.RENEWAL_AFTER_END;
            default -> Violation.TOKEN_REUSE;
          };
      default -> blockedWrite();
    };
  }

  private Violation blockedWrite() {
    if ((order.stuckWrite & 1) == 0) {
      return Violation.TOKEN_REGRESSION;
    }
    return awaitsLease(order.stuckWrite >> 1)
        ? Violation.GRANT_BEFORE_EXPIRY
        : Violation.DOUBLE_GRANT;
  }

  private boolean awaitsLease(int hold) {
    if (!holds.rules.leases() || holds.ends[hold] == Holds.NO_END) {
      return false;
    }
    return holds.ends[hold] == Holds.UNSEEN
        || holds.mayEndUnseen(hold)
        || holds.endNotBefore(hold) > history.returnedNanos(ids[accused]);
  }

  private String reason(Violation violation) {
    Holds.Contradiction known = holds.contradictions.get(accused);
    if (known != null) {
      return known.reason();
    }
    return switch (violation) {
      case DOUBLE_GRANT, GRANT_BEFORE_EXPIRY, TOKEN_REGRESSION -> blockedReason();
      case BUSY_WHILE_FREE -> "the lock was free the whole time";
      case RELEASE_REFUSED -> heldAllTheWhile();
      default -> observedReason();
    };
  }

  /** A later grant, or the end of a later hold, returned before this write can have happened. */
  private String blockedReason() {
    int hold = order.stuckWrite >> 1;
    if ((order.stuckWrite & 1) == 0) {
      return "the smaller token " + holds.token(hold) + " was not requested until later";
    }
    String holder = "process " + holds.holder(hold);
    if (awaitsLease(hold)) {
      return "the lease of "
          + holder
          + tokenText(hold)
          + " ran until "
          + narrator.time(holds.leaseEnds[hold]);
    }
    int end = order.writeOperation(order.stuckWrite);
    return holder
        + " held the lock"
        + tokenText(hold)
        + (end < 0 || holds.ends[hold] == Holds.NO_END
            ? (releasesLater(hold)
                ? " and had not released it"
                : " and never released it. If it expired, the history must record an 'expire'")
            : " and did not invoke its release until " + narrator.invoked(ids[end]));
  }

  /** Whether the holder has a release that may follow the grant, such as one after a re-entry. */
  private boolean releasesLater(int hold) {
    int granted = holds.grants[hold] < 0 ? -1 : history.invokedAt(ids[holds.grants[hold]]);
    return Arrays.stream(ids)
        .filter(id -> history.process(id) == holds.holder(hold) && history.returnedAt(id) > granted)
        .mapToObj(history::operation)
        .filter(
            it ->
                it.function().equals("release")
                    && it.outcome() != Outcome.FAIL
                    && it.outcome() != Outcome.NOT_DONE)
        .mapToLong(release -> LockValue.tokenOf(release.input()))
        .anyMatch(token -> token == LockValue.NONE || token == holds.token(hold));
  }

  private String observedReason() {
    if (holds.kinds[accused] == Kind.FREE) {
      return heldAllTheWhile();
    }
    int hold = holds.holdOf[accused];
    return order.stuckZone == ForcedOrder.NOWHERE
        ? "the hold" + tokenText(hold) + " had ended"
        : "the hold" + tokenText(hold) + " had not begun";
  }

  private String heldAllTheWhile() {
    int hold = zoneBefore >> 1;
    return "process " + holds.holder(hold) + " held the lock" + tokenText(hold) + " the whole time";
  }

  private String tokenText(int hold) {
    boolean isHidden = model instanceof FencedLock lock && !lock.showsTokens();
    return isHidden || hold < 0 || holds.token(hold) == LockValue.NONE
        ? ""
        : " with token " + holds.token(hold);
  }

  /** Id of the operation that the accused one contradicts: a grant, or the end of a hold; or -1. */
  private int decisive() {
    Holds.Contradiction known = holds.contradictions.get(accused);
    int operation;
    if (known != null) {
      operation = known.other();
    } else if (Kind.isObserver(holds.kinds[accused])) {
      operation = zoneBefore > 0 ? order.writeOperation(zoneBefore - 1) : -1;
    } else {
      int hold = order.stuckWrite >> 1;
      boolean isEnd = (order.stuckWrite & 1) == 1;
      operation = isEnd && awaitsLease(hold) ? holds.leasedBy[hold] : holds.grants[hold];
    }
    return operation < 0 ? -1 : ids[operation];
  }

  /** The accused operation, what had certainly happened before it, and what certainly had not. */
  private SortedSet<Integer> involved() {
    SortedSet<Integer> involved = new TreeSet<>();
    involved.add(ids[accused]);
    Holds.Contradiction known = holds.contradictions.get(accused);
    if (known != null) {
      if (known.other() >= 0) {
        involved.add(ids[known.other()]);
      }
      return involved;
    }
    if (order.stuckWrite < 2 * holds.holdCount) {
      add(involved, order.writeOperation(order.stuckWrite));
      int hold = order.stuckWrite >> 1;
      if ((order.stuckWrite & 1) == 1) {
        add(involved, holds.grants[hold]);
        add(involved, awaitsLease(hold) ? holds.leasedBy[hold] : -1);
      }
    }
    if (Kind.isObserver(holds.kinds[accused])) {
      add(involved, shownBy);
      if (zoneBefore > 0) {
        add(involved, order.writeOperation(zoneBefore - 1));
      }
      int hold = holds.holdOf[accused];
      if (hold >= 0) {
        add(involved, holds.grants[hold]);
        add(involved, holds.ends[hold]);
      }
    }
    return involved;
  }

  private void add(SortedSet<Integer> involved, int operation) {
    if (operation >= 0) {
      involved.add(ids[operation]);
    }
  }

  private int[] accusedLast(SortedSet<Integer> involved) {
    int[] result = new int[involved.size()];
    int count = 0;
    for (int id : involved) {
      if (id != ids[accused]) {
        result[count++] = id;
      }
    }
    result[count] = ids[accused];
    return result;
  }

  /**
   * Where the contradiction may show: when the accused operation returns; when the last of those
   * involved does, since the sweep knows from later events which grants there were; at the end.
   */
  private int[] ends(SortedSet<Integer> involved, int[] window) {
    int first = history.returnedAt(ids[accused]);
    int second = first;
    for (int id : involved) {
      second =
          history.returnedAt(id) == Operation.NEVER
              ? second
              : Math.max(second, history.returnedAt(id));
    }
    int last = second;
    for (int id : window) {
      last =
          history.returnedAt(id) == Operation.NEVER ? last : Math.max(last, history.returnedAt(id));
    }
    return new int[] {first, second, last};
  }

  /** The operations around the accused one, with all of their holds; all of a short history. */
  private int[] window(SortedSet<Integer> involved) {
    if (ids.length <= WINDOW) {
      return ids;
    }
    SortedSet<Integer> window = new TreeSet<>(involved);
    int from = Math.max(0, accused - WINDOW / 2);
    int to = Math.min(ids.length, accused + WINDOW / 2);
    for (int operation = from; operation < to; operation++) {
      window.add(ids[operation]);
      int hold = holds.holdOf[operation];
      addHold(window, hold >= 0 ? hold : (order.zones[operation] - 1) >> 1);
    }
    return window.stream().mapToInt(Integer::intValue).toArray();
  }

  /**
   * The operations of the window that speak of the first hold involved or of a later one. Tokens
   * only grow, so once that hold was granted nothing of an earlier one can take effect, and
   * whatever came before it only left the lock as that grant found it. Empty when this cannot be
   * said: when one of those involved may speak of an earlier hold, or a grant needs the token
   * before its own.
   */
  private int[] fromFirstHold(SortedSet<Integer> involved) {
    if (!holds.rules.tokens() || holds.rules.dense()) {
      return new int[0];
    }
    int first = Integer.MAX_VALUE;
    for (int id : involved) {
      boolean names = history.hasInput(id) || history.outputToken(id) != LockValue.NONE;
      first = Math.min(first, names ? holdOf(id) : -1);
    }
    if (first < 0) {
      return new int[0];
    }
    SortedSet<Integer> near = new TreeSet<>(involved);
    for (int id : window(involved)) {
      if (holdOf(id) >= first) {
        near.add(id);
      }
    }
    return near.stream().mapToInt(Integer::intValue).toArray();
  }

  private int holdOf(int id) {
    return holds.holdOf[Arrays.binarySearch(ids, id)];
  }

  private void addHold(SortedSet<Integer> window, int hold) {
    if (hold >= 0 && hold < holds.holdCount) {
      add(window, holds.grants[hold]);
      add(window, holds.ends[hold]);
    }
  }

  private List<Refusal> refusals(Replay<S> replay, boolean[] placed) {
    List<Operation> candidates = new ArrayList<>();
    int returned = history.returnedAt(ids[accused]);
    int from = Math.max(0, accused - WINDOW);
    for (int i = from; i < ids.length && history.invokedAt(ids[i]) < returned; i++) {
      Operation operation = history.operation(ids[i]);
      boolean idle =
          holds.kinds[i] == Kind.NOTHING
              || placed[ids[i]]
              || (operation.isPending() && model.isReadOnly(operation));
      if (!idle) {
        candidates.add(operation);
      }
    }
    return replay.refusals(candidates);
  }
}
