package io.holdfast.cli.job;

import io.holdfast.cli.common.Signals;
import io.holdfast.cli.common.StopSignals;
import java.io.FileInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets HUP, USR1, USR2 and a terminal's Ctrl-C reach the job, once each, while the lock stays held.
 * Before the job starts they end {@code holdfast lock}. SIGTERM and any other INT are stop signals,
 * which always end it. So is a Ctrl-C after the command has exited.
 *
 * <p>The job is in this process's group, so it has already received a signal that was sent to the
 * group, and <b>must not get it again</b>: many programs skip their clean-up at the second one. A
 * {@link SignalWitness} shows where a signal was sent.
 */
final class JobSignals implements AutoCloseable {
  /** The JVM suspends threads with USR2 unless the launcher names another signal here. */
  static final String SUSPEND_SIGNAL_VARIABLE = "_JAVA_SR_SIGNUM";

  /** timeout(1) and systemd signal this process first. This is how long the rest may take. */
  private static final Duration UNTIL_GROUP = Duration.ofMillis(500);

  private static final Duration UNTIL_ALL = Duration.ofMillis(100);

  private static final int SIGINT = 2;
  private static final int SIGTERM = 15;

  private final List<Runnable> formerHandlers = new ArrayList<>();

  // Written under the monitor.
  private @Nullable Job job;
  private volatile @Nullable Witnesses witnesses;

  /** The witness has got a signal for which the command may have been started too late. */
  private boolean mayHaveMissedIt;

  private boolean gotCtrlC;

  /** Null while the command may run. */
  private @Nullable Integer exitCode;

  private record Witnesses(SignalWitness inGroup, SignalWitness outsideGroup) {
    Witnesses() {
      this(SignalWitness.inGroup(), SignalWitness.outsideGroup());
    }

    void close() {
      inGroup.close();
      outsideGroup.close();
    }
  }

  /** Takes over the signals, except those that the caller of this process ignores. */
  JobSignals() {
    for (String name : List.of("HUP", "USR1", "USR2", "INT")) {
      if (!name.equals("USR2") || System.getenv(SUSPEND_SIGNAL_VARIABLE) != null) {
        IntConsumer handler =
            number -> {
              if (!leaveToJob(name)) {
                StopSignals.dieOf(name, number);
              }
            };
        formerHandlers.add(Signals.unlessIgnored(name, handler));
      }
    }
  }

  /** Starts a job. A signal that arrives meanwhile waits, and then goes to the job. */
  synchronized Job start(Starter starter) throws IOException, InterruptedException {
    Witnesses started = new Witnesses();
    witnesses = started;
    job = starter.start();
    mayHaveMissedIt = started.inGroup().isSignalled();
    return job;
  }

  /** Starts the job. */
  interface Starter {
    Job start() throws IOException, InterruptedException;
  }

  /** Which processes the stop signal of this process has reached. Call it after {@link #start}. */
  synchronized Job.Reach reachOfStop() throws InterruptedException {
    Witnesses now = witnesses;
    if (now == null || mayHaveMissedIt || !now.inGroup().isSignalledWithin(UNTIL_GROUP)) {
      return Job.Reach.NONE;
    }
    return now.outsideGroup().isSignalledWithin(UNTIL_ALL) ? Job.Reach.ALL : Job.Reach.GROUP;
  }

  /** Whether the stop signal is a SIGINT that was sent to the group. */
  boolean isStopBySigint() {
    Witnesses now = witnesses;
    return now != null && now.inGroup().isSignalled() && now.inGroup().wasKilledBy(SIGINT);
  }

  /** Notes the exit of the command, and returns whether it has failed after a Ctrl-C. */
  synchronized boolean commandExited(int code) {
    exitCode = code;
    return gotCtrlC && code != 0;
  }

  /** Does not return if a Ctrl-C has ended the command, so that it ends the calling script too. */
  void dieIfCtrlCEndedCommand(Runnable report) {
    if (hasCtrlCEndedCommand()) {
      report.run();
      StopSignals.dieOf("INT", SIGINT);
    }
  }

  private synchronized boolean hasCtrlCEndedCommand() {
    return gotCtrlC && exitCode != null && exitCode == StopSignals.SIGNALLED + SIGINT;
  }

  /** Whether this process has been signalled with its group, and has yet to act on it. */
  boolean isGroupSignalled() {
    Witnesses now = witnesses;
    return now != null && now.inGroup().isSignalled();
  }

  @Override
  public synchronized void close() {
    formerHandlers.forEach(Runnable::run);
    closeWitnesses();
  }

  /** False if the signal is meant for this process. */
  private synchronized boolean leaveToJob(String name) {
    if (job == null) {
      return false;
    }
    boolean sentToGroup = isGroupSignalled();
    if (name.equals("INT")) {
      if (exitCode != null || !sentToGroup || !hasTerminal()) {
        return false;
      }
      gotCtrlC = true;
    }
    if (sentToGroup && !showsStopSignal()) {
      closeWitnesses();
      witnesses = new Witnesses();
      mayHaveMissedIt = false;
    }
    return sentToGroup || job.signal(name);
  }

  /** Then {@link #reachOfStop} needs these witnesses: systemd can send HUP right after it. */
  private boolean showsStopSignal() {
    Witnesses now = witnesses;
    return now != null
        && (now.inGroup().wasKilledBy(SIGTERM)
            || (now.inGroup().wasKilledBy(SIGINT) && !hasTerminal()));
  }

  private void closeWitnesses() {
    Witnesses former = witnesses;
    witnesses = null;
    if (former != null) {
      former.close();
    }
  }

  private static boolean hasTerminal() {
    try {
      new FileInputStream("/dev/tty").close();
      return true;
    } catch (IOException none) {
      return false;
    }
  }
}
