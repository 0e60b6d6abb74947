package io.holdfast.cli.job;

import io.holdfast.cli.text.Durations;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * A command with all processes that it starts. They end together, also when this process is killed
 * or stopped and can do nothing.
 *
 * <p>On Linux a {@link JobGuard} sees to that. Without a shell or {@code /proc} this process has to
 * be alive to end the command.
 */
final class Job {
  /** Set by the launcher if it changed {@code LC_ALL} for Java: what it was, or empty. */
  private static final String CALLERS_LOCALE = "holdfast.callers-locale";

  private static final Duration FOREVER_COUNTS_AS = Duration.ofSeconds(10);

  private final Process command;
  private final Optional<JobGuard> guard;
  private final Duration grace;
  private final Set<Terminated> terminatedHere = new CopyOnWriteArraySet<>();

  /** Without a guard, the processes that were seen. Those of a dead parent cannot be found. */
  private final Set<ProcessHandle> seen = new CopyOnWriteArraySet<>();

  private volatile boolean terminating;

  Job(Process command, Optional<JobGuard> guard, Duration grace) {
    this.command = command;
    this.guard = guard;
    this.grace = grace;
  }

  /**
   * How long a command may run.
   *
   * @param grace between SIGTERM and SIGKILL, unless the deadlines are closer
   */
  record Terms(JobDeadlines deadlines, Duration grace) {}

  /**
   * Starts a command that uses this process's input and output.
   *
   * @param variables more for its environment
   * @throws IOException if it cannot be started
   */
  static Job start(List<String> command, Map<String, String> variables, Terms terms)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().putAll(variables);
    builder.environment().remove(JobSignals.SUSPEND_SIGNAL_VARIABLE);
    String locale = System.getProperty(CALLERS_LOCALE);
    if (locale != null) {
      builder.environment().put("LC_ALL", locale);
      builder.environment().remove("LC_ALL", "");
    }
    Optional<JobGuard> guard = startGuard(terms);
    Process started = guard.isPresent() ? guard.get().start(builder) : builder.start();
    return new Job(started, guard, terms.grace());
  }

  private static Optional<JobGuard> startGuard(Terms terms) {
    try {
      return Optional.of(new JobGuard(terms));
    } catch (IOException noShell) {
      return Optional.empty();
    }
  }

  /**
   * A process that was sent SIGTERM or SIGKILL.
   *
   * @param name of its program; the arguments may hold secrets
   */
  record Terminated(long pid, String name, Role role) {}

  /** What a process is to its job; {@link JobGuard} has the rules. */
  enum Role {
    WORK,
    DAEMON,
    /** A daemon that has forked twice, or work under {@code su}. */
    UNKNOWN
  }

  /** The processes that did not end by themselves. Complete once the job has ended. */
  List<Terminated> terminated() {
    return Stream.concat(
            guard.stream().flatMap(it -> it.terminated().stream()), terminatedHere.stream())
        .toList();
  }

  /** Whether the guard has terminated the ended job because this process was silent. */
  boolean wasEndedByGuard() {
    return guard.isPresent() && guard.get().hasActedAlone();
  }

  /** The ids of processes that may belong to the ended job, but were not recognised as its own. */
  List<String> strays() {
    return guard.map(JobGuard::strays).orElse(List.of());
  }

  /**
   * Whether the ended command was certainly never executed. Its exit code cannot tell, because a
   * script also exits with 127 if its last line names a missing program.
   */
  boolean failedToStart() {
    return guard.isPresent() && guard.get().failedToStart();
  }

  /**
   * Sends a signal to the command alone, unless it has ended.
   *
   * @param name without SIG
   * @return false if it could not be sent
   */
  boolean signal(String name) {
    try {
      if (command.isAlive()) {
        JobGuard.startShell("kill -s " + name + " " + command.pid()).waitFor();
      }
      return true;
    } catch (IOException noShell) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Waits until the command has ended by itself or was ended, and returns its exit code. */
  int awaitEnd() throws InterruptedException {
    if (guard.isPresent()) {
      guard.get().prolongWhile(command);
    }
    return command.waitFor();
  }

  /** Waits for the command for at most a time, and returns whether it has ended. */
  boolean endsWithin(Duration time) throws InterruptedException {
    return command.waitFor(TimeUnit.MILLISECONDS.convert(time), TimeUnit.MILLISECONDS);
  }

  /** Which of a job's processes a stop signal has reached. */
  enum Reach {
    NONE,
    /** Those in this process's group. */
    GROUP,
    ALL
  }

  /**
   * Ends the job after a stop signal, and waits until it is gone. {@link #end} cuts this short.
   *
   * <p>Processes that have the signal get their time before any other is sent. While a command that
   * has it runs, so do all the others, because it may be draining them.
   *
   * @param isSigint whether the signal is SIGINT, which a script's background processes ignore
   * @param commandFirst whether a command without the signal gets SIGTERM before its descendants
   * @param timeMax the longest time before all of them get SIGTERM
   */
  void stop(Reach reach, boolean isSigint, boolean commandFirst, Duration timeMax)
      throws InterruptedException {
    if (reach == Reach.ALL || (reach == Reach.GROUP && JobGuard.isInGroup(command.pid()))) {
      Duration time = Durations.shorter(finite(grace), timeMax);
      long startNanos = System.nanoTime();
      announceEnd(time);
      if (endsWithin(time)) {
        guard.ifPresent(it -> it.terminateMissed(reach == Reach.GROUP, isSigint));
      }
      if (guard.isPresent()) {
        endAfter(time);
        return;
      }
      awaitSeen(time.minusNanos(System.nanoTime() - startNanos));
    } else if (commandFirst && !terminating) {
      Duration time = Durations.shorter(grace, timeMax);
      announceEnd(time).ifPresentOrElse(JobGuard::terminateCommand, command.toHandle()::destroy);
      endsWithin(time);
    }
    end();
  }

  /** The grace where it must have an end: before SIGTERM, and before the lock moves. */
  static Duration finite(Duration grace) {
    return grace.equals(Durations.FOREVER) ? FOREVER_COUNTS_AS : grace;
  }

  /** After a Ctrl-C, terminates the processes that it has missed. The others get some time. */
  void terminateMissedByCtrlC(Duration wait) {
    announceEnd(wait).ifPresent(it -> it.terminateMissed(true, true));
  }

  /** From now on, the time that the processes get to finish ends when only daemons remain. */
  void awaitNoDaemons() {
    guard.ifPresent(JobGuard::awaitNoDaemons);
  }

  /** Kills what is left, whatever its grace. Does not wait. */
  void kill() {
    guard.ifPresent(JobGuard::kill);
    if (guard.isEmpty()) {
      seen.add(command.toHandle());
    }
    killSeen();
  }

  /**
   * Notes the descendants while their parents live, and lets the guard end them after a time.
   *
   * @return the guard, if it does that
   */
  private Optional<JobGuard> announceEnd(Duration wait) {
    try {
      if (guard.isPresent()) {
        guard.get().announceEnd(wait);
        return guard;
      }
    } catch (IOException noGuard) {
      // This process ends them itself.
    }
    command.descendants().forEach(seen::add);
    return Optional.empty();
  }

  /** Ends the command and all that it started, and waits until they are gone. */
  void end() throws InterruptedException {
    terminating = true;
    endAfter(Duration.ZERO);
  }

  /**
   * As {@link #end}, but on Linux they first have some time to finish, which that call cuts short.
   */
  void endAfter(Duration wait) throws InterruptedException {
    try {
      if (guard.isPresent()) {
        guard.get().endAfter(wait);
      } else {
        endDescendants();
      }
    } catch (IOException noGuard) {
      endDescendants();
    }
    command.waitFor();
  }

  /** A second caller must wait too: it finds no descendants once the command has ended. */
  private synchronized void endDescendants() throws InterruptedException {
    command.descendants().forEach(seen::add);
    seen.add(command.toHandle());
    for (ProcessHandle process : seen) {
      String name = process.info().command().orElse("a process");
      if (process.isAlive() && process.destroy()) {
        terminatedHere.add(new Terminated(process.pid(), name, Role.WORK));
      }
    }
    if (!awaitSeen(grace)) {
      killSeen();
    }
  }

  private void killSeen() {
    // The list comes first, because the children of a killed process cannot be found.
    seen.stream()
        .filter(ProcessHandle::isAlive)
        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
  }

  private boolean awaitSeen(Duration time) throws InterruptedException {
    try {
      CompletableFuture.allOf(
              seen.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
          .get(TimeUnit.MILLISECONDS.convert(time), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException stillRunning) {
      return false;
    }
  }
}
