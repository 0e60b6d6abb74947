package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.TimedHold;
import org.jspecify.annotations.Nullable;

/** A grant in force, linked into the list of its lock (by token) and of its session. */
final class Hold {
  final LockRecord lock;
  SessionRecord session;
  final String owner;

  /** Name of the {@link Actor} that holds it, if there is one. */
  @Nullable String actor;

  /** As {@link LockRecord#inForce} gives it. */
  AcquireMode mode;

  final long token;
  final long grantedAt;

  /** Its longest duration, or how long the lock stays taken; 0 without end. */
  long endsAfterMillis;

  /** When {@link #endsAfterMillis} began; null without end. */
  RecordedTime.@Nullable Start start;

  @Nullable LockValue value;

  /**
   * Whether its client keeps it between uses. It then has no actor, and is recalled while its lock
   * has a queue.
   */
  boolean cached;

  /**
   * Whether an administrator has revoked it. It then has a keeper, and only keeps others out while
   * the work of its client may still run.
   */
  boolean revoked;

  @Nullable Hold previousOfLock;
  @Nullable Hold nextOfLock;

  /** Neighbours in {@link HoldsByAge}. */
  @Nullable Hold older;

  @Nullable Hold newer;
  @Nullable Hold previousOfSession;
  @Nullable Hold nextOfSession;

  Hold(LockRecord lock, Requester requester, AcquireMode mode, long token, long grantedAt) {
    this.lock = lock;
    this.session = requester.session();
    this.owner = requester.owner();
    this.actor = requester.actor();
    this.mode = lock.inForce(mode);
    this.token = token;
    this.grantedAt = grantedAt;
  }

  boolean isOf(SessionRecord someSession, String someOwner) {
    return session == someSession && owner.equals(someOwner);
  }

  Holder view() {
    return new Holder(
        session.id,
        owner,
        new FencingToken(token),
        mode,
        grantedAt,
        session.isKeeper(),
        0,
        "",
        cached,
        0,
        revoked);
  }

  boolean isRecalled() {
    return cached && lock.waiterCount > 0;
  }

  HoldRef ref() {
    return new HoldRef(lock.name, new FencingToken(token));
  }

  TimedHold timed() {
    return new TimedHold(ref(), session.id, endsAfterMillis, session.isKeeper());
  }

  CommandResult.Granted answer() {
    return new CommandResult.Granted(
        lock.name, new FencingToken(token), grantedAt, Job.attemptOf(this));
  }
}
