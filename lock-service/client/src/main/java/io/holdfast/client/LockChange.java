package io.holdfast.client;

import io.holdfast.api.Event;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change of a watched lock. Equality ignores its time, client and cause, which only describe it.
 *
 * @param index log index of the entry that did it; one entry may cause several changes
 * @param session the session concerned, or 0
 * @param owner the owner concerned
 * @param token the token concerned, or 0
 * @param value the value after a change of it
 * @param cached whether the hold concerned is cached; its single uses cause no changes
 * @param time the leader's wall clock when it wrote the entry; it may step back, so order changes
 *     by their index
 * @param client how the client of the hold concerned describes itself, shortened
 * @param cause why the hold has {@linkplain Type#EXPIRED expired}, or that it was released only at
 *     its maximum hold time, or that a hold which was revoked earlier has stopped keeping the lock
 */
public record LockChange(
    long index,
    Type type,
    String lock,
    long session,
    Optional<String> owner,
    long token,
    Optional<String> value,
    boolean cached,
    Optional<Instant> time,
    Optional<String> client,
    Optional<Event.Cause> cause) {
  /** The kind of change. */
  public enum Type {
    /** A holder got it. */
    GRANTED,
    /** A holder released it. */
    RELEASED,
    /** A holder lost it with its session, or because its longest hold was over. */
    EXPIRED,
    /** A request joined its queue. */
    QUEUED,
    /** Its value was set. */
    VALUE,
    /** An administrator took it from a holder. */
    FORCED
  }

  static LockChange of(Event.LockChanged event) {
    return new LockChange(
        event.index(),
        type(event.change()),
        event.lock(),
        event.session(),
        Optional.ofNullable(event.owner()),
        event.token(),
        Optional.ofNullable(event.value()),
        event.cached(),
        event.timeMillis() == 0
            ? Optional.empty()
            : Optional.of(Instant.ofEpochMilli(event.timeMillis())),
        event.client().isEmpty() ? Optional.empty() : Optional.of(event.client()),
        Optional.ofNullable(event.cause()));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LockChange that && identity().equals(that.identity());
  }

  @Override
  public int hashCode() {
    return identity().hashCode();
  }

  private List<Object> identity() {
    return Arrays.asList(index, type, lock, session, owner, token, value, cached);
  }

  private static Type type(Event.Change change) {
    return switch (change) {
      case GRANTED -> Type.GRANTED;
      case RELEASED -> Type.RELEASED;
      case EXPIRED -> Type.EXPIRED;
      case QUEUED -> Type.QUEUED;
      case VALUE -> Type.VALUE;
      case FORCED -> Type.FORCED;
    };
  }
}
