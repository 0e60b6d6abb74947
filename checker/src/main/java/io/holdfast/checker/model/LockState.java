package io.holdfast.checker.model;

import java.util.List;

/** What the checker's lock procedures need to know about the state of a lock model. */
public interface LockState {
  /** A process that holds, and how many permits or holds this entry stands for. */
  record Holder(long process, long amount) {}

  /** Who holds the lock. */
  List<Holder> holders();

  /** The least that the last token granted can be; 0 without tokens. */
  default long lastToken() {
    return 0;
  }

  /**
   * The place of the first hold, from this place on in the order of tokens, that may have this
   * token and this process; -1 for none.
   *
   * @param process {@link io.holdfast.checker.history.LockValue#NONE} for any
   */
  default int placeOf(long token, long process, int from) {
    return -1;
  }

  /** A state of the same type without the order of its grants, which only tokens could reveal. */
  default LockState withoutTokens() {
    return this;
  }
}
