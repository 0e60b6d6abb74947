package io.holdfast.checker.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A value on its way into a history, held without boxing. One slot serves a whole reading: each
 * setter replaces what was there. Not thread-safe.
 */
public final class ValueSlot {
  static final byte NULL = 0;
  static final byte LONG = 1;
  static final byte PAIR = 2;
  static final byte TOKEN = 3;
  static final byte TOKEN_TTL = 4;
  static final byte TOKEN_OWNER = 5;
  static final byte OBJECT = 6;

  byte kind;
  long first;
  long second;
  @Nullable Object object;

  /** The caller's own object, if its normal form cannot replace it. */
  @Nullable Object recorded;

  /** Makes an empty slot, which stands for {@code null}. */
  public ValueSlot() {}

  /** Holds {@code null}. */
  public void clear() {
    kind = NULL;
    object = null;
    recorded = null;
  }

  /** Holds an integer. */
  public void setLong(long value) {
    kind = LONG;
    recorded = null;
    first = value;
  }

  /** Holds a list of two integers, as a compare-and-set has it. */
  public void setPair(long one, long other) {
    kind = PAIR;
    recorded = null;
    first = one;
    second = other;
  }

  /** Holds the value of a lock operation; {@link LockValue#NONE} for numbers that are absent. */
  public void setLock(LockValue value) {
    recorded = null;
    if (value.mode() == null && value.permits() == LockValue.NONE) {
      setLock(value.token(), value.owner(), value.ttlMillis());
      if (kind != OBJECT && value.limit() == LockValue.NONE) {
        return;
      }
    }
    kind = OBJECT;
    object = value;
  }

  /** Holds {@code {"token", "owner", "ttl"}}; {@link LockValue#NONE} for missing numbers. */
  public void setLock(long token, long owner, long ttlMillis) {
    recorded = null;
    first = token;
    if (owner == LockValue.NONE && ttlMillis == LockValue.NONE) {
      kind = TOKEN;
    } else if (owner == LockValue.NONE) {
      kind = TOKEN_TTL;
      second = ttlMillis;
    } else if (ttlMillis == LockValue.NONE) {
      kind = TOKEN_OWNER;
      second = owner;
    } else {
      kind = OBJECT;
      object = new LockValue(token, owner, ttlMillis, null, LockValue.NONE, LockValue.NONE);
    }
  }

  /** Holds any value, together with a copy in {@linkplain PlainValues#of normal form}. */
  public void set(@Nullable Object value) {
    Object plain = PlainValues.of(value);
    setPlain(plain);
    boolean replaced =
        value instanceof Integer
            || (kind == PAIR && value instanceof List && value.equals(plain))
            || PlainValues.isAlike(value, plain);
    recorded = replaced ? null : value;
  }

  /** The same, but a user's model gets this very object, so that an {@code Integer} stays one. */
  public void keep(@Nullable Object value) {
    setPlain(PlainValues.of(value));
    recorded = value;
  }

  /** The same, where a primitive array costs no more than one copy of it. */
  public void keep(@Nullable Object value, ArrayCopies arrays) {
    setPlain(PlainValues.of(value, arrays));
    recorded = value;
  }

  /** Holds a value that a reader made and nobody changes, so that it needs no copy. */
  public void setParsed(@Nullable Object value) {
    if (Literal.occursIn(value)) {
      set(value);
    } else {
      recorded = null;
      setPlain(value);
    }
  }

  private void setPlain(@Nullable Object value) {
    if (value == null) {
      clear();
    } else if (value instanceof Long number) {
      setLong(number);
    } else if (value instanceof LockValue lock) {
      setLock(lock);
    } else if (value instanceof List<?> list
        && list.size() == 2
        && list.get(0) instanceof Long one
        && list.get(1) instanceof Long other) {
      setPair(one, other);
    } else {
      kind = OBJECT;
      object = value;
    }
  }
}
