package io.holdfast.cli.job;

import io.holdfast.api.Limits;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.LockMode;
import io.holdfast.cli.common.WaitNotice;
import io.holdfast.cli.text.Durations;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.Lease;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.PeriodResult;
import io.holdfast.client.Reads;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast lock}: runs a command under a lock that is renewed while it runs. */
@Command(
    name = "lock",
    description = "Run a command under a lock.",
    footer = {
      "",
      "The command receives its fencing token in HOLDFAST_TOKEN, the lock name"
          + " in HOLDFAST_LOCK and the session ID in HOLDFAST_SESSION. Pass the token"
          + " to every resource that it writes to. It inherits standard input, output"
          + " and error but no other file descriptors, and the environment variables"
          + " that sh passes on. Its arguments must be valid text, and it may start"
          + " with SIGQUIT blocked.",
      "",
      "SIGHUP, SIGUSR1, SIGUSR2 and a terminal's Ctrl-C are delivered to the"
          + " command, and the lock is held until it exits.",
      "",
      "SIGTERM and any other SIGINT stop the job, and the lock is held until it is gone. If only"
          + " 'holdfast lock' gets the signal, the job is terminated as after a lost lease, but see"
          + " --stop-command-first. If the command gets it too, as from timeout or systemd, it is not"
          + " repeated: the job has --grace to finish (10s if that is forever), and is then"
          + " terminated. On Linux, processes that the signal missed receive SIGTERM when the"
          + " command exits. A lost lease and --max-hold cut these waits short. The job is in the"
          + " process group of 'holdfast lock', so its 'kill 0' is a stop signal too; signal its"
          + " processes by their IDs instead.",
      "",
      "After a stop signal, or a Ctrl-C that has ended the command, 'holdfast lock' releases the lock"
          + " and dies of that signal, so that a calling script stops too.",
      "",
      "If the lease is lost, the command and its descendants receive SIGTERM, then SIGKILL after"
          + " --grace. The session lasts for --ttl plus --grace, so after a forced release, or on a host"
          + " that is cut off, the job is dead before its lock can move. On Linux that also holds if 'holdfast lock' is"
          + " suspended or killed. In these cases a --grace of forever counts as 10s, and the"
          + " cluster's maximum TTL can shorten it. If the whole machine is suspended, the job is"
          + " terminated just after it resumes; until then only the fencing token protects the"
          + " resource.",
      "",
      "On Linux, processes that the command leaves behind may finish under the lock for"
          + " --children-wait, or for at most --grace if it has failed. Then they are terminated,"
          + " and a success becomes exit code 76 unless all of them may be daemons, which have left"
          + " the command's session (setsid).",
      "",
      "A watchdog shell process enforces this; do not kill or suspend it"
          + " together with 'holdfast lock'. It misses processes that you lack"
          + " permission to signal, processes that re-fork every few milliseconds,"
          + " and orphans of a login session, so put su or sudo before 'holdfast"
          + " lock', not after it. Start a daemon that must outlive the command"
          + " through the service manager, or with 'prlimit --locks=unlimited env -u"
          + " HOLDFAST_JOB setsid -f'. As process 1 of a container, 'holdfast lock' runs under"
          + " tini, which reaps the job's orphans; add it to your own images.",
      "",
      "For a cron job, use 'holdfast once'. This command also takes a period, from --cron, --every or --period."
          + " Exit code 0 of the command records its success, and then the period is never granted again."
          + " A host that waits is a standby: it runs the command if the holder fails or dies. The command"
          + " receives the beginning of its period in HOLDFAST_PERIOD, with the offset of --zone, and"
          + " the number of its attempt in HOLDFAST_ATTEMPT. See docs/periods.md.",
      "",
      "The command may take further locks with 'holdfast acquire --session $HOLDFAST_SESSION'. They are"
          + " renewed with its own, and released when it exits. If one is lost, so is the lease.",
      "",
      "Exit codes: that of the command; 75 or --skip-exit-code the command was skipped, 76 the"
          + " lease was lost, --max-hold elapsed or unfinished work was terminated, 126 or 127 the command could not be started,"
          + " 128 + N signal N ended 'holdfast lock' (SIGQUIT only prints its threads); before the"
          + " command runs also 1 refused, 2 usage, 3 outcome unknown, 4 unavailable. With a period, 3 can also mean that"
          + " the command succeeded, but that this may be unrecorded. With a period or --skip-exit-code, a command"
          + " that fails with the exit code of a skip is reported as 1.",
      "",
      "Examples:",
      "  holdfast lock jobs/migrate --wait 1m -- ./migrate.sh --full",
      "  holdfast lock jobs/nightly --every 1d --zone Europe/Berlin --offset 3h -- ./nightly.sh"
    })
public final class LockCommand implements Callable<Integer> {
  private static final Duration KEEP_MAX = Duration.ofMillis(Limits.KEEP_MILLIS_MAX);

  @Spec private CommandSpec spec;
  @Mixin private JobRunner runner;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "forever",
      description = "How long to wait for the lock (default: ${DEFAULT-VALUE}).")
  private Duration wait;

  @Option(
      names = "--keep-for",
      paramLabel = "DURATION",
      description =
          "Keep the lock taken for this long after the command has exited with 0, at most 24h."
              + " This process does not wait for that. Requires --wait.")
  private Duration keepFor = Duration.ZERO;

  @Option(
      names = "--keep-after-failure",
      description = "Apply --keep-for also if the command fails or is terminated.")
  private boolean keepAfterFailure;

  @Option(
      names = "--children-wait",
      paramLabel = "DURATION",
      description =
          "How long processes that the command leaves behind may run on under the lock. With 0s they"
              + " are terminated at once, and that is no failure (default: --grace, or 10s if that is"
              + " forever; without a period, daemons are not waited for).")
  private Duration childrenWait = Duration.ZERO;

  @Mixin private JobExitCodes exitCodes;
  @Mixin private WaitNotice notice;
  @ArgGroup private LockMode mode = new LockMode();

  @Override
  public Integer call() throws InterruptedException {
    JobOutput output = JobOutput.immediate(spec.commandLine().getErr());
    Optional<PeriodOptions.Named> period = runner.prepare(Instant.now(), output);
    checkOptions(period.isPresent());
    if (period.isPresent()) {
      ClientLogLines.show(true);
    }
    return runner.inSession(
        "holdfast lock",
        rules(period.isPresent()),
        output,
        (wanted, reads, attempt) -> {
          Optional<Lease> lease =
              notice.during(
                  runner.lock(),
                  runner.connection(),
                  output::say,
                  () ->
                      period.isPresent()
                          ? acquire(runner.periodOptions().apply(wanted, period.get()), output)
                          : acquire(inMode(wanted), reads, output));
          return lease.isPresent()
              ? exitCode(attempt.apply(lease.get()).run().exitCode(), period.isPresent(), output)
              : exitCodes.ofSkip();
        });
  }

  private JobAttempt.Rules rules(boolean hasPeriod) {
    boolean isChosen = isGiven("--children-wait");
    return new JobAttempt.Rules(
        isChosen ? childrenWait : Job.finite(runner.grace()),
        isChosen || hasPeriod,
        !isChosen || !childrenWait.isZero(),
        keepFor,
        keepAfterFailure);
  }

  private void checkOptions(boolean hasPeriod) {
    for (String option : List.of("--keep-for", "--shared", "--semaphore")) {
      if (hasPeriod && isGiven(option)) {
        throw runner.usage(option + " cannot be combined with a period; remove it");
      }
    }
    exitCodes
        .problem()
        .ifPresent(
            problem -> {
              throw runner.usage(problem);
            });
    if (keepFor.compareTo(KEEP_MAX) > 0) {
      throw runner.usage("--keep-for must be at most 24h");
    }
    if (keepAfterFailure && !isGiven("--keep-for")) {
      throw runner.usage("--keep-after-failure requires --keep-for");
    }
    if (!keepFor.isZero() && !isGiven("--wait")) {
      throw runner.usage(
          "without --wait, each host waits for --keep-for to end and then runs the"
              + " command. Add --wait 0s to skip it, or else --wait forever. To run it once per"
              + " period, replace --keep-for with --every");
    }
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private DistributedLock inMode(DistributedLock wanted) {
    if (mode.shared) {
      return wanted.shared();
    }
    return mode.semaphoreLimit == 0 ? wanted : wanted.semaphore(mode.semaphoreLimit);
  }

  private Optional<Lease> acquire(DistributedLock wanted, Reads reads, JobOutput output)
      throws InterruptedException {
    Optional<Lease> lease =
        wait.equals(Durations.FOREVER)
            ? Optional.of(wanted.acquire())
            : JobRunner.withinWait(wait, wanted::tryAcquire);
    if (lease.isEmpty()) {
      output.say(
          runner.lock()
              + " was not granted within "
              + Durations.exact(wait.toMillis())
              + ", so the command was skipped: "
              + SkipReasons.ofLock(reads, runner.lock()));
    }
    return lease;
  }

  private Optional<Lease> acquire(PeriodLock wanted, JobOutput output) throws InterruptedException {
    PeriodResult result = JobRunner.withinWait(wait, wanted::acquire);
    if (result.granted()) {
      return Optional.of(result.lease());
    }
    output.say("the command was skipped: " + SkipReasons.ofPeriod(result));
    return Optional.empty();
  }

  private int exitCode(int outcome, boolean hasPeriod, JobOutput output) {
    if (exitCodes.looksLikeASkip(outcome, hasPeriod)) {
      output.say(
          "the command ran and exited with "
              + outcome
              + ", which is the code of a skip; exiting with 1");
      return ExitCodes.REFUSED;
    }
    return outcome;
  }
}
