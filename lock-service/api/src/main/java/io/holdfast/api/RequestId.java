package io.holdfast.api;

/**
 * The id that makes a request of a session take effect once, however often it is sent.
 *
 * <p>A {@link Sequence} is remembered until the client acknowledges it, and always refused
 * afterwards. The answer to a {@link Key} is remembered for a bounded number of later keys of the
 * same session, and a grant as long as its hold lasts. After that the key is refused, until {@link
 * Limits#FORGOTTEN_KEYS_MAX} further answers were dropped; a still later retry runs again.
 *
 * <p>Both forms are comparable, because clients choose them and may make their hashes collide. A
 * hash table then sorts them, and stays fast.
 */
public sealed interface RequestId {
  /** A request id that is a number. */
  static RequestId of(long number) {
    return new Sequence(number);
  }

  /** A request id that is a text of 1 to 64 bytes. */
  static RequestId of(String key) {
    return new Key(key);
  }

  /** Orders request ids: sequences before keys. */
  static int compare(RequestId left, RequestId right) {
    if (left instanceof Sequence leftNumber) {
      return right instanceof Sequence number ? leftNumber.compareTo(number) : -1;
    }
    return right instanceof Key key ? ((Key) left).compareTo(key) : 1;
  }

  /**
   * A number of the session's own sequence.
   *
   * @param number at least 1; gaps and any order of arrival are allowed
   */
  record Sequence(long number) implements RequestId, Comparable<Sequence> {
    /** Refuses numbers outside the range. */
    public Sequence {
      if (number < 1) {
        throw new IllegalArgumentException(
            "requestId is " + number + "; sequences start at 1 and end at 2^63 - 1");
      }
    }

    @Override
    public int compareTo(Sequence other) {
      return Long.compare(number, other.number);
    }

    @Override
    public String toString() {
      return Long.toString(number);
    }
  }

  /**
   * A text of the client's choice, unique within its session.
   *
   * @param key 1 to 64 bytes of UTF-8 without control characters
   */
  record Key(String key) implements RequestId, Comparable<Key> {
    /** Refuses texts that are no key. */
    public Key {
      Names.requireText("requestId", key, 1, Limits.REQUEST_KEY_BYTES_MAX);
    }

    @Override
    public int compareTo(Key other) {
      return key.compareTo(other.key);
    }

    @Override
    public String toString() {
      return "\"" + key + "\"";
    }
  }
}
