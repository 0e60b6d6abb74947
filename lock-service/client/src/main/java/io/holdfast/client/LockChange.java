package io.holdfast.client;

import io.holdfast.api.Event;
import java.util.Optional;

/**
 * A change of a watched lock.
 *
 * @param index log index of the entry that did it; one entry may cause several changes
 * @param session the session concerned, or 0
 * @param owner the owner concerned
 * @param token the token concerned, or 0
 * @param value the value after a change of it
 * @param cached whether the hold concerned is cached; its single uses cause no changes
 */
public record LockChange(
    long index,
    Type type,
    String lock,
    long session,
    Optional<String> owner,
    long token,
    Optional<String> value,
    boolean cached) {
  /** A change that concerns no cached hold. */
  public LockChange(
      long index,
      Type type,
      String lock,
      long session,
      Optional<String> owner,
      long token,
      Optional<String> value) {
    this(index, type, lock, session, owner, token, value, false);
  }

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
        event.cached());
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
