package io.holdfast.api;

/**
 * Who holds a lock.
 *
 * @param grantedAt log index of the grant; 0 from peers of the first release
 * @param kept whether the holder is done and only asked that the lock stay taken for a time
 * @param heldMillis for how long it has held the lock at least, by the memory of the answering
 *     peer; 0 in the log, which has no time
 * @param client how its client describes itself, shortened; empty in the log and from older peers
 * @param cached whether its client keeps the hold between uses; the service does not know whether
 *     it is in use
 * @param keptMillisLeft how long a kept lock stays taken, by the timer of the answering peer; 0 for
 *     other holders, in the log and from older peers
 * @param revoked whether it is kept because an administrator revoked it, and its work may still run
 */
public record Holder(
    long session,
    String owner,
    FencingToken token,
    AcquireMode mode,
    long grantedAt,
    boolean kept,
    long heldMillis,
    String client,
    boolean cached,
    long keptMillisLeft,
    boolean revoked) {

  /** The same holder with the time for which it has held the lock, and its client. */
  public Holder seen(long millis, String by) {
    return seen(millis, by, keptMillisLeft);
  }

  /** The same with the time for which the lock stays kept. */
  public Holder seen(long millis, String by, long leftMillis) {
    return new Holder(
        session, owner, token, mode, grantedAt, kept, millis, by, cached, leftMillis, revoked);
  }
}
