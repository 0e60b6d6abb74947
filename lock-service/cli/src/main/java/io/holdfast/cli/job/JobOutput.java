package io.holdfast.cli.job;

import io.holdfast.cli.text.MaskingWriter;
import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a command that runs a job. Cron mails all output, so they can be deferred until
 * the outcome is known, and then be dropped or printed as one line. Any thread.
 */
final class JobOutput {
  private static final int NAMES_MAX = 20;

  private final PrintWriter err;

  /** The job whose messages are deferred; null if they are printed at once. */
  private final @Nullable String deferredJob;

  // Both guarded by this.
  private final Set<String> deferred = new LinkedHashSet<>();
  private boolean namesProcesses;

  private JobOutput(PrintWriter err, @Nullable String deferredJob) {
    this.err = err;
    this.deferredJob = deferredJob;
  }

  static JobOutput immediate(PrintWriter err) {
    return new JobOutput(err, null);
  }

  static JobOutput deferred(PrintWriter err, String job) {
    return new JobOutput(err, job);
  }

  /** Reports something that matters only to somebody who is watching. */
  void progress(String message) {
    if (deferredJob == null) {
      say(message);
    }
  }

  void warn(String message) {
    say("warning: " + message);
  }

  synchronized void say(String message) {
    if (deferredJob == null) {
      sayNow(message);
    } else {
      deferred.add(message);
    }
  }

  /** Prints a line of its own, whatever the outcome. */
  void sayNow(String message) {
    err.println("holdfast: " + message);
  }

  /** Names terminated processes. This message is never dropped. */
  synchronized void name(List<Job.Terminated> processes, boolean wereLeftBehind) {
    if (processes.isEmpty()) {
      return;
    }
    namesProcesses = true;
    String names =
        processes.stream()
            .limit(NAMES_MAX)
            .map(it -> it.name() + " (pid " + it.pid() + ")")
            .collect(Collectors.joining(", "));
    say(
        "terminated "
            + names
            + (processes.size() > NAMES_MAX ? " and more" : "")
            + (wereLeftBehind ? ", which the command had left running" : ""));
  }

  /** This warning is never dropped either. */
  synchronized void warnOfProcesses(String message) {
    namesProcesses = true;
    warn(message);
  }

  /** Drops the deferred messages, unless they explain why processes were terminated. */
  synchronized void drop() {
    if (namesProcesses) {
      flush();
    }
    deferred.clear();
  }

  /** Prints the deferred messages as one line. */
  synchronized void flush() {
    if (!deferred.isEmpty()) {
      err.println(
          MaskingWriter.masked("holdfast: " + deferredJob + ": " + String.join("; ", deferred)));
    }
    deferred.clear();
    namesProcesses = false;
  }

  synchronized void endBySignal() {
    if (deferredJob != null) {
      say("stopped by a signal");
      flush();
    }
  }
}
