package io.holdfast.checker.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The value of a lock operation. A number that was not given is {@link #NONE}.
 *
 * @param token fencing token; 0 in a read of a free lock
 * @param owner process that holds the lock
 * @param ttlMillis length of the lease in milliseconds
 * @param mode {@code exclusive} or {@code shared}
 * @param permits permits of a semaphore that are asked for or given back
 * @param limit all permits the semaphore has
 */
public record LockValue(
    long token, long owner, long ttlMillis, @Nullable String mode, long permits, long limit) {
  /** Stands for a number that was not given. */
  public static final long NONE = Long.MIN_VALUE;

  /** The names of the fields, as in a file. */
  public static final List<String> FIELDS =
      List.of("token", "owner", "ttl", "mode", "permits", "limit");

  /** The value {@code {"token": token}}. */
  public static LockValue token(long token) {
    return new LockValue(token, NONE, NONE, null, NONE, NONE);
  }

  /** The value {@code {"token": token, "ttl": ttlMillis}}. */
  public static LockValue lease(long token, long ttlMillis) {
    return new LockValue(token, NONE, ttlMillis, null, NONE, NONE);
  }

  /** The value {@code {"token": token, "owner": owner}}. */
  public static LockValue holder(long token, long owner) {
    return new LockValue(token, owner, NONE, null, NONE, NONE);
  }

  /** The value {@code {"mode": mode}}. */
  public static LockValue mode(String mode) {
    return new LockValue(NONE, NONE, NONE, mode, NONE, NONE);
  }

  /** The value {@code {"permits": permits}}. */
  public static LockValue permits(long permits) {
    return new LockValue(NONE, NONE, NONE, null, permits, NONE);
  }

  /** The token of an operation's value, {@link #NONE} if it has none. */
  public static long tokenOf(@Nullable Object value) {
    return value instanceof LockValue lock ? lock.token : NONE;
  }

  /** The field with one of the names in {@link #FIELDS}; {@code null} if it was not given. */
  public @Nullable Object field(String name) {
    return switch (name) {
      case "token" -> given(token);
      case "owner" -> given(owner);
      case "ttl" -> given(ttlMillis);
      case "mode" -> mode;
      case "permits" -> given(permits);
      case "limit" -> given(limit);
      default ->
          throw new IllegalArgumentException("field " + name + "; expected one of " + FIELDS);
    };
  }

  /** The fields that were given, by their names. */
  public Map<String, Object> asMap() {
    Map<String, Object> map = new LinkedHashMap<>();
    for (String name : FIELDS) {
      Object value = field(name);
      if (value != null) {
        map.put(name, value);
      }
    }
    return map;
  }

  private static @Nullable Long given(long number) {
    return number == NONE ? null : number;
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(", ", "{", "}");
    for (String name : FIELDS) {
      if (field(name) != null) {
        text.add(name + " " + field(name));
      }
    }
    return text.toString();
  }
}
