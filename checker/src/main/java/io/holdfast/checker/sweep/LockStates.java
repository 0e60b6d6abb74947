package io.holdfast.checker.sweep;

import io.holdfast.checker.model.LockState;
import io.holdfast.checker.model.LockState.Holder;
import java.util.List;

/** Reads the states of lock models: a {@link LockState}, or a Boolean for "held by somebody". */
final class LockStates {
  /** The holder of a lock that does not know its holder. */
  static final long ANONYMOUS = 0;

  private static final LockState HELD = () -> List.of(new Holder(ANONYMOUS, 1));
  private static final LockState FREE = List::of;

  private LockStates() {}

  private static LockState of(Object state) {
    if (state instanceof Boolean held) {
      return held ? HELD : FREE;
    }
    return (LockState) state;
  }

  static List<Holder> holders(Object state) {
    return of(state).holders();
  }

  static boolean holds(List<Holder> holders, long process) {
    for (Holder holder : holders) {
      if (holder.process() == process) {
        return true;
      }
    }
    return false;
  }

  static long lastToken(Object state) {
    return of(state).lastToken();
  }

  /** Whether a hold in force may have this token and this process, or any for {@code NONE}. */
  static boolean mayHold(Object state, long token, long process) {
    return placeOf(state, token, process, 0) >= 0;
  }

  static int placeOf(Object state, long token, long process, int from) {
    return of(state).placeOf(token, process, from);
  }

  @SuppressWarnings("unchecked")
  static <S> S withoutTokens(S state) {
    return state instanceof LockState lock ? (S) lock.withoutTokens() : state;
  }
}
