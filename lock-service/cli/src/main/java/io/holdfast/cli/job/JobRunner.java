package io.holdfast.cli.job;

import io.holdfast.api.JobWaiter;
import io.holdfast.api.Limits;
import io.holdfast.cli.common.CleanUp;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.LockUsers;
import io.holdfast.cli.text.Durations;
import io.holdfast.client.ClientListener;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.Reads;
import io.holdfast.client.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * What {@code holdfast lock} and {@code holdfast once} share: their options, and a session's life.
 */
@SuppressWarnings("NullAway.Init") // picocli sets the arguments
final class JobRunner {
  private static final int PROGRAM_CHARACTERS_MAX = 100;
  private static final Duration HOLD_MAX = Duration.ofMillis(Limits.HOLD_MILLIS_MAX);

  /** For starting the command, and for seeing it gone after SIGKILL. */
  private static final Duration HOLD_MARGIN = Duration.ofSeconds(5);

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private Connection connection;

  @Parameters(index = "0", paramLabel = "LOCK", description = "The lock's name.")
  private String lock;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      parameterConsumer = RestOfTheLine.class,
      description = "The command to run. Everything after its name is passed to it as arguments.")
  private List<String> command;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      defaultValue = "10s",
      description =
          "Terminate the command if no keep-alive is acknowledged in this time, within the cluster's"
              + " bounds. The lock of a dead host is free after this time plus --grace (default:"
              + " ${DEFAULT-VALUE}).")
  private Duration ttl;

  @Option(
      names = "--grace",
      paramLabel = "DURATION",
      defaultValue = "10s",
      description =
          "Time between SIGTERM and SIGKILL. The lock of a dead host is free that much later (default: ${DEFAULT-VALUE}).")
  private Duration grace;

  @Option(
      names = "--stop-command-first",
      description =
          "On a stop signal, send SIGTERM to the command alone, so that it can drain its workers."
              + " What remains after its exit or --grace is terminated. The supervisor must signal only this process, as with 'timeout --foreground' or systemd's KillMode=mixed.")
  private boolean stopsCommandFirst;

  @Option(
      names = "--max-hold",
      paramLabel = "DURATION",
      defaultValue = "forever",
      description =
          "Terminate the command after this time. The lock is held until it is gone, which can"
              + " take --grace longer (default: ${DEFAULT-VALUE}).")
  private Duration maxHold;

  @Option(
      names = "--owner",
      paramLabel = "TEXT",
      description =
          "Who holds the lock, or why. Lists, the history and skipped commands show it (default: the"
              + " command's name).")
  private @Nullable String owner;

  @Mixin private PeriodOptions periodOptions;

  /** Checks the options, and returns the period that they name for a start at this instant. */
  Optional<PeriodOptions.Named> prepare(Instant now, JobOutput output) {
    warnOfOwnOptions(output);
    connection.sendWarningsTo(output::warn);
    if (hasMaxHold() && (maxHold.isZero() || maxHold.compareTo(HOLD_MAX) > 0)) {
      throw usage("--max-hold must be from 1ms to 365 days");
    }

    try {
      return periodOptions.resolve(now);
    } catch (IllegalArgumentException invalid) {
      throw usage(String.valueOf(invalid.getMessage()));
    }
  }

  String lock() {
    return lock;
  }

  Duration grace() {
    return grace;
  }

  Connection connection() {
    return connection;
  }

  PeriodOptions periodOptions() {
    return periodOptions;
  }

  /** Acquires the lock, and runs the attempt if it is granted. */
  interface Turn<T> {
    T take(DistributedLock wanted, Reads reads, Function<Lease, JobAttempt> attempt)
        throws InterruptedException;
  }

  /**
   * Takes one turn in a session of its own, so that the locks which the command adds to that
   * session end with the attempt.
   */
  <T> T inSession(String commandName, JobAttempt.Rules rules, JobOutput output, Turn<T> turn)
      throws InterruptedException {
    String process =
        commandName + ", pid " + ProcessHandle.current().pid() + " on " + LockUsers.hostName();
    Set<Long> unclosed = ConcurrentHashMap.newKeySet();
    ClientListener listener =
        new ClientListener() {
          @Override
          public void standbyRetries(String name, String why) {
            output.progress("warning: " + why + "; retrying until the wait ends");
          }

          @Override
          public void sessionOpened(long session, Duration granted) {
            unclosed.add(session);
          }

          @Override
          public void sessionLost(long session, String reason) {
            unclosed.remove(session);
          }

          @Override
          public void sessionClosed(long session) {
            unclosed.remove(session);
          }
        };
    HoldfastClient client =
        connection
            .client(ttl)
            .sessionGrace(JobDeadlines.sessionGrace(grace))
            .ownerName(process)
            .listener(listener)
            .build();
    OrderlyExit exit =
        new OrderlyExit(client, output::endBySignal, () -> adviseOf(unclosed, output));
    JobAttempt.Plan plan =
        new JobAttempt.Plan(command, grace, stopsCommandFirst, maxHold, periodOptions, rules);
    JobSignals signals = new JobSignals();
    try (signals;
        client) {
      exit.install();
      return turn.take(
          wanted(client),
          client.reads(),
          lease -> new JobAttempt(lease, plan, exit, signals, output));
    } finally {
      exit.remove();
      signals.dieIfCtrlCEndedCommand(output::endBySignal);
    }
  }

  private void adviseOf(Set<Long> unclosed, JobOutput output) {
    for (long session : unclosed) {
      String problem =
          "session %d was not closed, so it may block %s until its TTL has passed"
              .formatted(session, lock);
      output.sayNow(
          CleanUp.advice(
              problem, connection.commandLine("end-sessions", "--now", Long.toString(session))));
    }
  }

  private boolean hasMaxHold() {
    return !maxHold.equals(Durations.FOREVER);
  }

  ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /** Takes the command's name and all that follows, whether or not it looks like an option. */
  static final class RestOfTheLine implements IParameterConsumer {
    @Override
    public void consumeParameters(Stack<String> words, ArgSpec command, CommandSpec unused) {
      List<String> rest = new ArrayList<>();
      while (!words.isEmpty()) {
        rest.add(words.pop());
      }
      command.setValue(rest);
    }
  }

  /** Earlier releases took their options from anywhere before {@code --}. */
  private void warnOfOwnOptions(JobOutput output) {
    List<String> line = spec.commandLine().getParseResult().expandedArgs();
    if (line.subList(0, line.size() - command.size()).contains("--")) {
      return;
    }
    command.stream()
        .takeWhile(word -> !word.equals("--"))
        .map(word -> word.split("=", 2)[0])
        .filter(spec.optionsMap()::containsKey)
        .filter(option -> !option.equals("--owner")) // Only a label, and usual with tar and rsync.
        .distinct()
        .forEach(
            option ->
                output.warn(
                    option
                        + " is passed to the command. Put it before the command if it is"
                        + " meant for '"
                        + spec.qualifiedName()
                        + "', or else put -- before the command"));
  }

  /** For people who look at the lock. The arguments may hold secrets, so they stay here. */
  private String program() {
    String file = command.get(0).substring(command.get(0).lastIndexOf('/') + 1);
    StringBuilder shown = new StringBuilder();
    file.codePoints()
        .limit(PROGRAM_CHARACTERS_MAX)
        .forEach(each -> shown.appendCodePoint(Character.isISOControl(each) ? '?' : each));
    return file.isBlank() ? "a command" : shown.toString();
  }

  private DistributedLock wanted(HoldfastClient client) {
    DistributedLock wanted =
        client.lock(lock).waiter(JobWaiter.within(System.getenv("HOLDFAST_SESSION")));
    try {
      wanted = wanted.owner(owner == null ? program() : owner);
    } catch (IllegalArgumentException invalid) {
      throw usage("--" + invalid.getMessage());
    }
    if (hasMaxHold()) {
      // This process ends the command on time, under the lock. The service's limit is for a
      // command that it cannot end.
      Duration longest = maxHold.plus(atMostHoldMax(grace)).plus(HOLD_MARGIN);
      wanted = wanted.maxHold(atMostHoldMax(longest));
    }
    return wanted;
  }

  interface Acquire<T> {
    T within(Duration wait) throws InterruptedException;
  }

  static <T> T withinWait(Duration wait, Acquire<T> acquire) throws InterruptedException {
    try {
      return acquire.within(wait);
    } catch (OutcomeUnknownException | UnavailableException late) {
      if (wait.isZero() || wait.equals(Durations.FOREVER)) {
        throw late;
      }
      // A new JVM can spend all of a short wait on connecting. A script needs a definite answer
      // more than a punctual one, and an acquire that does not queue allows the most time for it.
      return acquire.within(Duration.ZERO);
    }
  }

  private static Duration atMostHoldMax(Duration time) {
    return Durations.shorter(time, HOLD_MAX);
  }
}
