package io.holdfast.locks;

import io.holdfast.api.Holder;
import io.holdfast.api.JobTiming;
import io.holdfast.api.Run;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.NamesLock;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.command.ShortText;
import io.holdfast.locks.view.LostHolds;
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
  private static final int JOB = 160;
  private static final int RUN = 80;

  /**
   * The bytes of a history that a job's weight includes. So a record of feature level 8 can get a
   * short one even in a full state.
   */
  static final int HISTORY_INCLUDED = 72;

  private Weight() {}

  static long of(LockRecord lock) {
    return ofLock(lock.name);
  }

  static long ofLock(LockName name) {
    return LOCK + text(name.value());
  }

  static long of(SessionRecord session) {
    return ofSession(session.metadata, session.nonce) + of(session.lost);
  }

  static long of(LostHolds lost) {
    long bytes = 0;
    for (int at = 0; at < lost.holds().size(); at++) {
      bytes += TEXT + text(lost.holds().get(at).lock());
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
    String keptBy = hold.session.isKeeper() ? hold.session.metadata : "";
    return ofHold(hold.owner) + of(hold.value) + (keptBy.isEmpty() ? 0 : text(keptBy));
  }

  static long ofHold(String owner) {
    return HOLD + text(owner);
  }

  static long of(@Nullable LockValue value) {
    return value == null ? 0 : TEXT + value.size();
  }

  static long of(Wait wait) {
    return ofWait(wait.requester.owner(), wait.entries.length)
        + ofUsing(wait.using)
        + (wait.period == null ? 0 : of(wait.period));
  }

  private static long of(PeriodClaim claim) {
    JobTiming timing = claim.termsOrNone().timing();
    return RUN
        + text(claim.zone())
        + (claim.terms() == null ? 0 : RUN + text(timing.cron() + timing.label()));
  }

  static long of(@Nullable Job job) {
    return job == null
        ? 0
        : JOB + of(job.record().lastAttempt()) + of(job.record().lastSuccess()) + ofHistory(job);
  }

  static long ofHistory(@Nullable Job job) {
    return job == null || job.packed() == null
        ? 0
        : Math.max(0, job.packed().size() - HISTORY_INCLUDED);
  }

  /** What cannot be evicted because the lock has a job, counting a success that is yet to come. */
  static long keptByJob(LockRecord lock) {
    Job job = lock.job;
    if (job == null) {
      return 0;
    }
    return of(lock)
        + of(job)
        + (job.record().lastSuccess() == null ? of(job.record().lastAttempt()) : 0);
  }

  /** What a record weighs once this requester has succeeded. */
  static long ofJob(Requester requester, PeriodClaim claim) {
    return JOB
        + 2
            * ofRun(
                claim.zone(),
                ShortText.of(requester.session().metadata),
                ShortText.of(requester.owner()));
  }

  private static long of(@Nullable Run run) {
    return run == null ? 0 : ofRun(run.zone(), run.client(), run.owner());
  }

  private static long ofRun(String zone, String client, String owner) {
    return RUN + text(zone) + text(client) + text(owner);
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
    if (answer instanceof CommandResult.Skipped skipped) {
      return ANSWER + of(skipped.skip().run());
    }
    if (answer instanceof CommandResult.GrantedAll all) {
      return ANSWER + (long) LISTED * all.grants().size();
    }
    if (answer instanceof CommandResult.Deadlock deadlock) {
      return ANSWER + (long) LISTED * deadlock.cycle().size();
    }
    return ANSWER;
  }

  /**
   * What the lock names in an answer add to its weight from feature level 10 on. Like {@link
   * #ofKey}, it counts only for eviction.
   */
  static long ofNames(CommandResult answer) {
    // The usual two come first, because a test for an interface is slow before JDK 23.
    if (answer instanceof CommandResult.Granted granted) {
      return ofName(granted.lock());
    }
    if (answer instanceof CommandResult.Released released) {
      return ofName(released.lock());
    }
    if (answer instanceof CommandResult.GrantedAll all) {
      return all.grants().stream().mapToLong(Weight::ofNames).sum();
    }
    if (answer instanceof CommandResult.Deadlock deadlock) {
      return deadlock.cycle().stream().mapToLong(link -> ofName(link.lock())).sum();
    }
    return answer instanceof NamesLock named ? ofName(named.lock()) : 0;
  }

  private static long ofName(LockName name) {
    return 2L * name.value().length();
  }

  /** The text id of an answer, with its entry in a map. */
  static long ofKey(String key) {
    return TEXT + text(key);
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
