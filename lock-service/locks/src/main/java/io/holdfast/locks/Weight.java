package io.holdfast.locks;

import io.holdfast.api.Holder;
import io.holdfast.api.LostHold;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how much heap the parts of the state take, in bytes, rather too much than too little.
 * It depends only on the content of a snapshot, so every peer gets the same sum.
 */
final class Weight {
  private static final int LOCK = 200;
  private static final int SESSION = 400;
  private static final int HOLD = 160;
  private static final int WAIT = 320;
  private static final int QUEUE_ENTRY = 48;
  private static final int ANSWER = 160;
  private static final int LISTED = 120;
  private static final int TEXT = 40;

  private Weight() {}

  static long of(LockRecord lock) {
    return ofLock(lock.name);
  }

  static long ofLock(LockName name) {
    return LOCK + text(name.value());
  }

  static long of(SessionRecord session) {
    long bytes = ofSession(session.metadata, session.nonce);
    for (LostHold lost : session.lost.holds()) {
      bytes += TEXT + text(lost.lock());
    }
    return bytes;
  }

  /** They are in two arrays, which may be half empty. */
  static long ofForgottenKeys(int count) {
    return 4L * Long.BYTES * count;
  }

  static long ofSession(String metadata, SessionRecord.NonceKey nonce) {
    return SESSION + text(metadata) + text(nonce.nonce()) + text(nonce.principal());
  }

  static long of(Hold hold) {
    return ofHold(hold.owner) + of(hold.value);
  }

  static long ofHold(String owner) {
    return HOLD + text(owner);
  }

  static long of(@Nullable LockValue value) {
    return value == null ? 0 : TEXT + value.size();
  }

  static long of(Wait wait) {
    return ofWait(wait.requester.owner(), wait.entries.length) + ofUsing(wait.using);
  }

  static long ofUsing(List<HoldRef> using) {
    long bytes = 0;
    for (HoldRef hold : using) {
      bytes += TEXT + text(hold.lock().value());
    }
    return bytes;
  }

  static long ofWait(String owner, int locks) {
    return WAIT + (long) QUEUE_ENTRY * locks + text(owner);
  }

  /** The weight of an answer that a session remembers. */
  static long of(CommandResult answer) {
    if (answer instanceof CommandResult.Busy busy) {
      return ANSWER + holders(busy.holders());
    }
    if (answer instanceof CommandResult.NotHolder not) {
      return ANSWER + holders(not.holders());
    }
    if (answer instanceof CommandResult.GrantedAll all) {
      return ANSWER + (long) LISTED * all.grants().size();
    }
    if (answer instanceof CommandResult.Deadlock deadlock) {
      return ANSWER + (long) LISTED * deadlock.cycle().size();
    }
    return ANSWER;
  }

  private static long holders(List<Holder> holders) {
    long bytes = 0;
    for (Holder holder : holders) {
      bytes += LISTED + text(holder.owner());
    }
    return bytes;
  }

  private static long text(String text) {
    return TEXT + 2L * text.length();
  }
}
