package io.holdfast.service.history;

import io.holdfast.api.Holder;
import io.holdfast.api.LockMode;
import io.holdfast.api.WireNamed;
import io.holdfast.locks.command.ShortText;
import org.jspecify.annotations.Nullable;

/**
 * One hold in a lock's history. Times are the leader's wall clock in the log entry, or 0 if
 * unknown.
 *
 * @param client how its client describes itself; empty if unknown
 * @param kept whether its holder is done, and the lock only stays taken for a time
 * @param end null while it lasts
 */
public record HoldRow(
    long token,
    long session,
    String owner,
    String client,
    LockMode mode,
    boolean cached,
    boolean kept,
    Start start,
    @Nullable End end) {

  /**
   * A grant.
   *
   * @param waitedMillis how long its request was in the queue, or {@link #WAIT_UNKNOWN}
   */
  public record Start(long index, long millis, long waitedMillis) {
    public static final long WAIT_UNKNOWN = -1;
  }

  /** When and why a hold ended. */
  public record End(Position position, long millis, Cause cause) {}

  /**
   * The order of ends, which is the same on every peer.
   *
   * @param ordinal how many holds ended earlier in the same log entry
   */
  public record Position(long index, int ordinal) implements Comparable<Position> {
    @Override
    public int compareTo(Position other) {
      int byIndex = Long.compare(index, other.index);
      return byIndex != 0 ? byIndex : Integer.compare(ordinal, other.ordinal);
    }
  }

  /** Why a hold ended. */
  public enum Cause implements WireNamed {
    RELEASED,
    SESSION_EXPIRED,
    SESSION_CLOSED,
    MAX_HOLD,
    FORCED
  }

  /** An open hold as the replicated state knows it, which is without a time. */
  public static HoldRow of(Holder holder, String client) {
    return new HoldRow(
        holder.token().value(),
        holder.session(),
        holder.owner(),
        ShortText.of(client),
        holder.mode().lockMode(),
        holder.cached(),
        holder.kept(),
        new Start(holder.grantedAt(), 0, Start.WAIT_UNKNOWN),
        null);
  }

  /** The same hold with this start, or itself for null. */
  public HoldRow started(@Nullable Start known) {
    return known == null
        ? this
        : new HoldRow(token, session, owner, client, mode, cached, kept, known, end);
  }

  public HoldRow ended(End how) {
    return new HoldRow(token, session, owner, client, mode, cached, kept, start, how);
  }
}
