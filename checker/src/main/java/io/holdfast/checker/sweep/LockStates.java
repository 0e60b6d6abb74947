package io.holdfast.checker.sweep;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.model.FencedLock;
import io.holdfast.checker.model.OwnerMutex;
import io.holdfast.checker.model.Semaphore;
import io.holdfast.checker.model.SharedHolds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Reads the states of all lock models. */
final class LockStates {
  /** The holder of a lock that does not know its holder. */
  static final long ANONYMOUS = 0;

  private static final Comparator<SharedHolds.Hold> BY_PROCESS =
      Comparator.comparingLong(SharedHolds.Hold::process);

  /** A process that holds, and how many permits or holds this entry stands for. */
  record Holder(long process, long amount) {}

  private LockStates() {}

  static List<Holder> holders(Object state) {
    List<Holder> holders = new ArrayList<>();
    if (state instanceof Semaphore.State semaphore) {
      semaphore.shares().forEach(it -> holders.add(new Holder(it.process(), it.permits())));
    } else if (state instanceof SharedHolds lock) {
      lock.holds().forEach(it -> holders.add(new Holder(it.process(), 1)));
    } else if (state instanceof OwnerMutex.Hold hold && hold.count() > 0) {
      holders.add(new Holder(hold.holder(), hold.count()));
    } else if (state instanceof FencedLock.State lock && lock.releases() > 0) {
      holders.add(new Holder(lock.holder(), lock.releases()));
    } else if (state instanceof Boolean held && held) {
      holders.add(new Holder(ANONYMOUS, 1));
    }
    return holders;
  }

  static boolean holds(List<Holder> holders, long process) {
    for (Holder holder : holders) {
      if (holder.process() == process) {
        return true;
      }
    }
    return false;
  }

  /** The least that the last token granted can be; 0 without tokens. */
  static long lastToken(Object state) {
    if (state instanceof SharedHolds lock) {
      return lock.last();
    }
    return state instanceof FencedLock.State lock ? lock.last() : 0;
  }

  /** Whether a hold in force may have this token and this process, or any for {@code NONE}. */
  static boolean mayHold(Object state, long token, long process) {
    return placeOf(state, token, process, 0) >= 0;
  }

  /** The place of the first such hold from this one on, in the order of tokens; -1 for none. */
  static int placeOf(Object state, long token, long process, int from) {
    if (state instanceof SharedHolds lock) {
      for (int place = from; place < lock.holds().size(); place++) {
        SharedHolds.Hold hold = lock.holds().get(place);
        if (hold.least() <= token
            && token <= hold.most()
            && (process == NONE || process == hold.process())) {
          return place;
        }
      }
      return -1;
    }
    boolean matches =
        from == 0
            && state instanceof FencedLock.State lock
            && lock.releases() > 0
            && lock.last() <= token
            && token <= lock.most()
            && (process == NONE || process == lock.holder());
    return matches ? 0 : -1;
  }

  /** The state without the order of its grants, which only tokens could reveal. */
  @SuppressWarnings("unchecked")
  static <S> S withoutTokens(S state) {
    if (!(state instanceof SharedHolds lock)) {
      return state;
    }
    List<SharedHolds.Hold> holds = new ArrayList<>(lock.holds().size());
    for (SharedHolds.Hold hold : lock.holds()) {
      holds.add(new SharedHolds.Hold(hold.process(), hold.shared(), 0, 0, 0));
    }
    holds.sort(BY_PROCESS);
    return (S) new SharedHolds(holds, 0);
  }
}
