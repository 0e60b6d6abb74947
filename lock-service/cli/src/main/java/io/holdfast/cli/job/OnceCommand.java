package io.holdfast.cli.job;

import io.holdfast.api.Names;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.WaitNotice;
import io.holdfast.cli.text.Durations;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.JobRun;
import io.holdfast.client.Lease;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.PeriodResult;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code holdfast once}: {@code holdfast lock} with a period, and with the defaults that cron
 * needs.
 */
@Command(
    name = "once",
    description = "Run a scheduled job once per period, on one of several hosts.",
    footer = {
      "",
      "Put the same line into every host's crontab, and name the period with --cron, --every or"
          + " --period. One host runs the command. The others stand by, also while the cluster is"
          + " unavailable, and take over if it fails or dies. A host that loses its lease terminates"
          + " the command and stands by again. A host whose command fails exits, unless"
          + " --retry-delay is given.",
      "",
      "If the period has succeeded, here or elsewhere, nothing is added to the command's output."
          + " Otherwise one line gives the reason. Terminated processes are always named, as is a start"
          + " that is further than --late-after from its --cron firing. At a terminal, progress is reported as well.",
      "",
      "On Linux, processes that the command leaves behind may finish under the lock for"
          + " --children-wait, or for at most --grace if it has failed. Then they are terminated,"
          + " and the attempt fails unless all of them may be daemons, which have left the command's"
          + " session (setsid).",
      "",
      "The command receives the beginning of its period in HOLDFAST_PERIOD, and the number of its"
          + " attempt in HOLDFAST_ATTEMPT. Its other variables, signals and the watchdog are"
          + " described in 'holdfast lock --help'. See docs/tutorials/scheduled-job.md.",
      "",
      "Exit codes: 0 the period has succeeded. Otherwise that of this host's last attempt: the"
          + " command's own, 76 the work was terminated or the lease lost, 126 or 127 the command"
          + " could not be started, 3 its success may be unrecorded. Without an attempt: 75 the"
          + " period is superseded or out of attempts, or the wait has ended; 1 refused, 2 usage,"
          + " 3 outcome unknown, 4 unavailable. A shell reports 128 + N if 'holdfast once' has died of signal N.",
      "",
      "Examples:",
      "  holdfast once jobs/report --cron '0 3 * * 1-5' --zone UTC -- ./report.sh",
      "  holdfast once jobs/sync --every 1h --retry-delay 5m -- ./sync.sh"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the arguments
public final class OnceCommand implements Callable<Integer> {
  private static final Duration DEFAULT_WAIT_MAX = Duration.ofDays(1);

  @Spec private CommandSpec spec;
  @Mixin private JobRunner runner;
  @Mixin private WaitNotice notice;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description = "How long to stand by (default: until the period ends, and 24h at most).")
  private @Nullable Duration wait;

  @Option(
      names = "--children-wait",
      paramLabel = "DURATION",
      defaultValue = "1m",
      description =
          "How long the command's children may run after it has exited (default: ${DEFAULT-VALUE}).")
  private Duration childrenWait;

  private JobAttempt.@Nullable Result lastAttempt;

  private enum Verdict {
    SUCCEEDED,
    FAILED,
    TRY_AGAIN
  }

  @Override
  public Integer call() throws InterruptedException {
    String problem = Names.lockProblem(runner.lock());
    if (problem != null) {
      throw runner.usage("name the job before its command; '" + runner.lock() + "' " + problem);
    }
    boolean atTerminal = Boolean.getBoolean(WaitNotice.TERMINAL);
    PrintWriter err = spec.commandLine().getErr();
    JobOutput output =
        atTerminal ? JobOutput.immediate(err) : JobOutput.deferred(err, runner.lock());
    ClientLogLines.show(atTerminal);
    Instant now = Instant.now();
    PeriodOptions.Named period =
        runner
            .prepare(now, output)
            .orElseThrow(() -> runner.usage("name the period with --cron, --every or --period"));
    int exitCode = ExitCodes.LOCK_NOT_GRANTED;
    try {
      if (standBy(period, wait == null ? defaultWait(now, period.end()) : wait, output)) {
        output.drop();
        return ExitCodes.OK;
      }
    } catch (HoldfastException failure) {
      output.say(String.valueOf(failure.getMessage()));
      exitCode = ExitCodes.ofClient(failure);
    } finally {
      output.flush();
    }
    return lastAttempt == null ? exitCode : lastAttempt.exitCode();
  }

  static Duration defaultWait(Instant now, @Nullable Instant periodEnd) {
    if (periodEnd == null || periodEnd.isAfter(now.plus(DEFAULT_WAIT_MAX))) {
      return DEFAULT_WAIT_MAX;
    }
    return periodEnd.isAfter(now) ? Duration.between(now, periodEnd) : Duration.ZERO;
  }

  /** Asks at least once, and returns whether the period has succeeded. */
  private boolean standBy(PeriodOptions.Named period, Duration time, JobOutput output)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    Duration left = time;
    Verdict verdict;
    do {
      verdict = takeTurn(period, left, output);
      left =
          time.equals(Durations.FOREVER) ? time : time.minusNanos(System.nanoTime() - startNanos);
    } while (verdict == Verdict.TRY_AGAIN && !left.isNegative());
    return verdict == Verdict.SUCCEEDED;
  }

  private Verdict takeTurn(PeriodOptions.Named period, Duration left, JobOutput output)
      throws InterruptedException {
    output.progress(
        "waiting %s for period %s of '%s' from %s"
            .formatted(
                left.equals(Durations.FOREVER)
                    ? "without a limit"
                    : "up to " + Durations.rounded(left),
                runner.periodOptions().format(period.beginning()),
                runner.lock(),
                String.join(",", runner.connection().addresses())));
    return runner.inSession(
        "holdfast once",
        new JobAttempt.Rules(childrenWait, true, true, Duration.ZERO, false),
        output,
        (wanted, reads, attempts) -> {
          PeriodLock standby = runner.periodOptions().apply(wanted, period).standBy();
          PeriodResult answer =
              notice.during(
                  runner.lock(),
                  runner.connection(),
                  output::sayNow,
                  () -> JobRunner.withinWait(left, standby::acquire));
          if (!answer.granted()) {
            return afterSkip(answer, output);
          }
          output.drop();
          JobAttempt attempt = attempts.apply(answer.lease());
          lastAttempt = isWorkDone(answer.lease()) ? attempt.recordSuccess() : attempt.run();
          return afterAttempt(lastAttempt, output);
        });
  }

  /** Work that has finished here is not repeated, unless another attempt may have disturbed it. */
  private boolean isWorkDone(Lease lease) {
    return lastAttempt != null
        && lastAttempt.outcome() == JobAttempt.Outcome.UNCONFIRMED
        && lease.attempt() == lastAttempt.number() + 1;
  }

  private Verdict afterSkip(PeriodResult answer, JobOutput output) {
    if (answer.status() != PeriodResult.Status.DONE) {
      output.say(
          (answer.status() == PeriodResult.Status.RUNNING ? "the wait has ended: " : "")
              + SkipReasons.ofPeriod(answer));
      return Verdict.FAILED;
    }
    Optional<JobRun> failed = answer.run().filter(run -> run.outcome() != JobRun.Outcome.SUCCEEDED);
    if (failed.isPresent()) {
      output.say("the period is out of attempts (" + failed.get() + ")");
      return Verdict.FAILED;
    }
    output.progress(answer.toString());
    return Verdict.SUCCEEDED;
  }

  private Verdict afterAttempt(JobAttempt.Result attempt, JobOutput output) {
    Verdict afterFailure =
        runner.periodOptions().hasRetryDelay() ? Verdict.TRY_AGAIN : Verdict.FAILED;
    return switch (attempt.outcome()) {
      case SUCCEEDED -> Verdict.SUCCEEDED;
      case UNCONFIRMED, LOST -> Verdict.TRY_AGAIN;
      case FAILED -> {
        output.say("attempt " + attempt.number() + " failed with exit code " + attempt.exitCode());
        yield afterFailure;
      }
      case TIMED_OUT -> afterFailure;
      case GIVEN_BACK -> {
        output.say("the command gave the period back with exit code " + attempt.exitCode());
        yield Verdict.FAILED;
      }
      case NOT_STARTED, REVOKED -> Verdict.FAILED; // The shell or the attempt has given the reason.
    };
  }
}
