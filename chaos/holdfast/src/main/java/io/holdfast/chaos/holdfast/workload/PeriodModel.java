package io.holdfast.chaos.holdfast.workload;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Violation;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

/**
 * A job that runs once per period (docs/periods.md), as a model for the checker. Periods are
 * numbers, and a key is one job.
 *
 * <ul>
 *   <li>{@code start {period, maxAttempts}} returns {@code {answer}} and the run that was granted
 *       or is the reason for the skip: {@code {period, attempt, token, outcome}}.
 *   <li>{@code end {period, token, outcome}} is the release of that run.
 * </ul>
 *
 * <p>A client does not see every grant: its session may end first, or the library gives a late
 * grant back. Such a run cannot succeed, and shows only as a gap in the tokens. So the state has
 * the last run that a client saw, a greater token may stand for an unseen one, and a {@code start}
 * without an answer says nothing. A run without an {@code end} is lost when the next is granted.
 */
final class PeriodModel implements Model<PeriodModel.Job> {
  static final String NAME = "once-per-period";
  static final String START = "start";
  static final String END = "end";

  static final String GRANTED = "granted";
  static final String RUNNING = "running";
  static final String DONE = "done";
  static final String SUPERSEDED = "superseded";

  static final String SUCCEEDED = "succeeded";
  static final String FAILED = "failed";
  static final String GIVEN_BACK = "given-back";

  record Run(long period, long attempt, long token, String outcome) {
    static final Run NONE = new Run(-1, 0, 0, "");

    /** A field that the value lacks is as in {@link #NONE}. */
    static Run in(Map<?, ?> value) {
      return new Run(
          number(value, "period", NONE.period),
          number(value, "attempt", NONE.attempt),
          number(value, "token", NONE.token),
          Objects.toString(value.get("outcome"), NONE.outcome));
    }

    Map<String, Object> fields() {
      return Map.of("period", period, "attempt", attempt, "token", token, "outcome", outcome);
    }

    /** The attempts at a period that count, if this is the job's last run. */
    long attemptsAt(long asked) {
      return asked != period ? 0 : outcome.equals(GIVEN_BACK) ? attempt - 1 : attempt;
    }

    @Override
    public String toString() {
      return equals(NONE)
          ? "none"
          : "attempt %d of period %d (token %d, %s)".formatted(attempt, period, token, outcome);
    }
  }

  record Job(Run last, Run success) {
    @Override
    public String toString() {
      return "last run: " + last + "; last success: " + success;
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Job initial() {
    return new Job(Run.NONE, Run.NONE);
  }

  @Override
  public boolean isRelevant(Operation it) {
    return switch (it.function()) {
      // A client that withdraws an overdue wait reports "running" by itself, without a run.
      case START -> it.outcome() == Outcome.OK && !Run.in(output(it)).equals(Run.NONE);
      case END -> it.outcome() == Outcome.OK || it.isPending();
      default -> false;
    };
  }

  @Override
  public boolean isReadOnly(Operation it) {
    return it.function().equals(START) && !answer(it).equals(GRANTED);
  }

  @Override
  public Object signature(Operation it) {
    return Arrays.asList(it.function(), it.input(), it.output(), it.outcome());
  }

  @Override
  public Step<Job> step(Job job, Operation it) {
    if (it.function().equals(END)) {
      return end(job, Run.in(input(it)));
    }
    long period = Run.in(input(it)).period;
    long limit = number(input(it), "maxAttempts", Long.MAX_VALUE);
    Run run = Run.in(output(it));
    if (answer(it).equals(DONE) && run.outcome.equals(SUCCEEDED)) {
      return demand(
          job, run.period == period && run.equals(job.success), "the last success is", job.success);
    }
    if (job.success.period == period) {
      return refused("period " + period + " is done by", job.success);
    }
    return switch (answer(it)) {
      case GRANTED -> grant(job, period, limit, run);
      case DONE ->
          demand(
              job,
              run.attemptsAt(period) >= limit && mayBeLast(job, run),
              "the attempts are not used up after",
              job.last);
      case SUPERSEDED ->
          demand(job, run.period > period && mayBeLast(job, run), "the last run is", job.last);
      case RUNNING ->
          demand(
              job, run.outcome.equals(RUNNING) && mayBeLast(job, run), "the last run is", job.last);
      default -> Step.refused(() -> "there is no such answer");
    };
  }

  private static Step<Job> grant(Job job, long period, long limit, Run run) {
    Run last = job.last;
    if (run.period != period || run.attempt > limit) {
      return Step.refused(() -> "that is not what was asked for");
    }
    if (period < last.period) {
      return refused("period " + period + " is superseded by", last);
    }
    if (run.token <= last.token) {
      return Step.refused(Violation.TOKEN_REGRESSION, () -> "the last run is " + last);
    }
    long least = last.attemptsAt(period) + 1;
    long unseen = run.token - last.token - 1;
    return run.attempt < least || run.attempt - least > unseen
        ? refused("that attempt cannot follow", last)
        : Step.to(new Job(run, job.success));
  }

  private static Step<Job> end(Job job, Run asked) {
    Run last = job.last;
    if (last.token != asked.token || !last.outcome.equals(RUNNING)) {
      return refused("the last run is", last);
    }
    Run ended = new Run(last.period, last.attempt, last.token, asked.outcome);
    return Step.to(new Job(ended, asked.outcome.equals(SUCCEEDED) ? ended : job.success));
  }

  /** Whether the service can have this as the last run: the one that was seen, or a later one. */
  private static boolean mayBeLast(Job job, Run run) {
    Run last = job.last;
    if (run.token > last.token) {
      return run.period >= last.period
          && run.period != job.success.period
          && !run.outcome.equals(SUCCEEDED);
    }
    boolean isLost = last.outcome.equals(RUNNING) && run.outcome.equals("lost");
    return run.equals(isLost ? new Run(last.period, last.attempt, last.token, "lost") : last);
  }

  private static Step<Job> demand(Job job, boolean holds, String otherwise, Run run) {
    return holds ? Step.to(job) : refused(otherwise, run);
  }

  private static Step<Job> refused(String reason, Run run) {
    return Step.refused(() -> reason + " " + run);
  }

  @Override
  public String describe(Operation it) {
    Run asked = Run.in(input(it));
    String unanswered = it.outcome() == Outcome.OK ? "" : it.isPending() ? " (unknown)" : " failed";
    if (it.function().equals(END)) {
      return "end of period %d with token %d as %s%s"
          .formatted(asked.period, asked.token, asked.outcome, unanswered);
    }
    if (!it.function().equals(START)) {
      return it.function();
    }
    Object limit = input(it).get("maxAttempts");
    return "start of period "
        + asked.period
        + (limit == null ? "" : " with maxAttempts " + limit)
        + (unanswered.isEmpty() ? ": " + answer(it) + ", " + Run.in(output(it)) : unanswered);
  }

  private static String answer(Operation it) {
    return String.valueOf(output(it).get("answer"));
  }

  private static Map<?, ?> input(Operation it) {
    return it.input() instanceof Map<?, ?> fields ? fields : Map.of();
  }

  private static Map<?, ?> output(Operation it) {
    return it.output() instanceof Map<?, ?> fields ? fields : Map.of();
  }

  private static long number(Map<?, ?> value, String field, long absent) {
    return value.get(field) instanceof Number number ? number.longValue() : absent;
  }
}
