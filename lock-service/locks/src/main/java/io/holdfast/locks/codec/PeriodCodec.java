package io.holdfast.locks.codec;

import io.holdfast.api.Attempt;
import io.holdfast.api.CronCalendar;
import io.holdfast.api.JobOptions;
import io.holdfast.api.JobRecord;
import io.holdfast.api.JobTiming;
import io.holdfast.api.Limits;
import io.holdfast.api.Names;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.command.ShortText;
import io.holdfast.raft.wire.WireException;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Periods and runs as bytes, in commands, results and snapshots. */
public final class PeriodCodec {
  /** The place in these lists is the number that is stored. */
  private static final List<RunOutcome> OUTCOMES =
      List.of(
          RunOutcome.RUNNING,
          RunOutcome.SUCCEEDED,
          RunOutcome.FAILED,
          RunOutcome.GIVEN_BACK,
          RunOutcome.LOST);

  private static final List<Skip.Reason> REASONS =
      List.of(Skip.Reason.RUNNING, Skip.Reason.DONE, Skip.Reason.SUPERSEDED);

  /** In the place of a flag: the fields of feature level 9 come first. */
  public static final int EXTENDED = 2;

  /** In the place of the flag {@code confirmsStart}, from feature level 10 on. */
  private static final int EVERY_START = 2;

  private PeriodCodec() {}

  public static void claim(WireWriter out, @Nullable PeriodClaim claim) {
    PeriodClaim.Terms terms = claim == null ? null : claim.terms();
    if (terms != null) {
      timing(out.u8(EXTENDED), terms.timing());
      out.number(terms.retryDelayMillis())
          .number(terms.confirmsEveryStart() ? EVERY_START : terms.confirmsStart() ? 1 : 0)
          .number(terms.reservePercent());
    } else {
      out.flag(claim != null);
    }
    if (claim != null) {
      out.number(claim.periodMillis()).number(claim.followingEndMillis());
      out.text(claim.zone()).number(claim.maxAttempts());
    }
  }

  public static @Nullable PeriodClaim claim(WireReader in) {
    PeriodClaim.Terms terms = isExtended(in) ? terms(in) : null;
    return terms != null || in.flag("period")
        ? new PeriodClaim(
            in.number("period"),
            in.number("followingEnd"),
            in.text("zone", PeriodClaim.ZONE_BYTES_MAX),
            ResultCodec.count(in),
            terms)
        : null;
  }

  private static PeriodClaim.Terms terms(WireReader in) {
    JobTiming timing = timing(in);
    long retryDelayMillis = retryDelay(in);
    int confirms = in.number("confirmsStart", EVERY_START);
    return new PeriodClaim.Terms(
        timing,
        retryDelayMillis,
        confirms != 0,
        confirms == EVERY_START,
        in.number("reservePercent", 100));
  }

  public static boolean isExtended(WireReader in) {
    boolean isExtended = in.next("form") == EXTENDED;
    if (isExtended) {
      in.u8("form");
    }
    return isExtended;
  }

  public static long retryDelay(WireReader in) {
    return in.number("retryDelay", (int) Limits.KEEP_MILLIS_MAX);
  }

  public static void timing(WireWriter out, JobTiming timing) {
    out.text(timing.cron()).number(timing.everyMillis()).number(timing.offsetMillis());
    out.text(timing.label()).number(timing.nextMillis()).number(timing.followingEndMillis());
    out.number(timing.lateAfterMillis());
  }

  public static JobTiming timing(WireReader in) {
    return new JobTiming(
        in.text("cron", CronCalendar.EXPRESSION_BYTES_MAX),
        in.number("every"),
        in.number("offset"),
        in.text("schedule", JobOptions.SCHEDULE_BYTES_MAX),
        in.number("next"),
        in.number("followingEnd"),
        in.number("lateAfter"));
  }

  public static void exitCode(WireWriter out, @Nullable Integer code) {
    out.number(code == null ? 0 : Integer.toUnsignedLong(code) + 1);
  }

  public static @Nullable Integer exitCode(WireReader in) {
    long stored = in.number("exitCode");
    if (stored > 1L << Integer.SIZE) {
      throw in.malformed("exitCode", "has more than 32 bits");
    }
    return stored == 0 ? null : Integer.valueOf((int) (stored - 1));
  }

  static void outcome(WireWriter out, RunOutcome outcome) {
    out.number(OUTCOMES.indexOf(outcome));
  }

  static RunOutcome outcome(WireReader in) {
    return OUTCOMES.get(in.number("outcome", OUTCOMES.size() - 1));
  }

  static void attempt(WireWriter out, Attempt attempt) {
    out.number(attempt.periodMillis()).number(attempt.number());
  }

  static Attempt attempt(WireReader in, boolean unconfirmed) {
    return new Attempt(in.number("period"), ResultCodec.count(in), unconfirmed);
  }

  static void skip(WireWriter out, Skip skip) {
    out.number(REASONS.indexOf(skip.reason())).number(skip.periodMillis());
    run(out, skip.run());
  }

  static Skip skip(WireReader in) {
    return new Skip(
        REASONS.get(in.number("reason", REASONS.size() - 1)), in.number("period"), run(in));
  }

  /** A last attempt that has succeeded is the last success too, and is written once. */
  public static void record(WireWriter out, @Nullable JobRecord record) {
    run(out, record == null ? null : record.lastAttempt());
    if (record != null) {
      if (record.lastAttempt().outcome() != RunOutcome.SUCCEEDED) {
        run(out, record.lastSuccess());
      }
      out.number(record.overdueMillis());
    }
  }

  public static @Nullable JobRecord record(WireReader in) {
    Run last = run(in);
    if (last == null) {
      return null;
    }
    Run success = last.outcome() == RunOutcome.SUCCEEDED ? last : run(in);
    return new JobRecord(last, success, in.number("overdue"));
  }

  private static void run(WireWriter out, @Nullable Run run) {
    out.flag(run != null);
    if (run != null) {
      out.number(run.periodMillis()).text(run.zone()).number(run.attempt()).number(run.token());
      out.text(run.client()).text(run.owner());
      outcome(out.number(run.startedMillis()).number(run.endedMillis()), run.outcome());
    }
  }

  private static @Nullable Run run(WireReader in) {
    if (!in.flag("run")) {
      return null;
    }
    Run run =
        new Run(
            in.number("period"),
            shortText(in, "zone"),
            ResultCodec.count(in),
            in.number("token"),
            shortText(in, "client"),
            shortText(in, "owner"),
            in.number("started"),
            in.number("ended"),
            outcome(in));
    if (run.periodMillis() == 0 || run.attempt() == 0) {
      throw new WireException("a run has no period or no attempt: " + run);
    }
    return run;
  }

  public static String shortText(WireReader in, String field) {
    return Names.requireText(field, in.text(field, ShortText.BYTES_MAX), 0, ShortText.BYTES_MAX);
  }
}
