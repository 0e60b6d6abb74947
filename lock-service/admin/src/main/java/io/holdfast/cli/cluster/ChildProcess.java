package io.holdfast.cli.cluster;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A server in a process that this one has started, with its log. Thread-safe. */
public class ChildProcess {
  /** How long a graceful stop may take. */
  public static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  private static final int LOG_TAIL_LINES = 15;

  private final String name;
  private final Path log;
  private final Process process;

  /** What is appended to the log. */
  public enum Logged {
    /** Standard output and standard error. */
    ALL,
    /** Standard error; the caller reads {@link ChildProcess#output}. */
    ERRORS
  }

  /**
   * Starts the process.
   *
   * @param name for messages, such as "peer 1"
   */
  public ChildProcess(String name, ProcessBuilder command, Path log, Logged logged)
      throws IOException {
    Redirect toLog = Redirect.appendTo(log.toFile());
    this.name = name;
    this.log = log;
    this.process =
        logged == Logged.ALL
            ? command.redirectErrorStream(true).redirectOutput(toLog).start()
            : command.redirectError(toLog).start();
  }

  public final long pid() {
    return process.pid();
  }

  public final boolean isAlive() {
    return process.isAlive();
  }

  /** Its standard input. */
  public final BufferedWriter input() {
    return process.outputWriter(StandardCharsets.UTF_8);
  }

  /** Its standard output, unless that is logged. */
  public final BufferedReader output() {
    return process.inputReader(StandardCharsets.UTF_8);
  }

  /** Sends a signal by its name, for example STOP. Does nothing if the process has ended. */
  public final void signal(String signal) throws IOException, InterruptedException {
    if (!isAlive()) {
      return;
    }
    // The shell's own kill: a minimal system has no program of that name.
    int code = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid()).start().waitFor();
    if (code != 0 && isAlive()) {
      throw new IOException("kill -" + signal + " of " + name + " exited with " + code);
    }
  }

  /** Ends the process at once, as a crash does (SIGKILL), and waits until it is gone. */
  public final void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /**
   * Asks the process to stop (SIGTERM) and waits.
   *
   * @return whether it ended in time; it is killed when it did not
   */
  public final boolean stop(Duration timeout) throws InterruptedException {
    process.destroy();
    if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      return true;
    }
    kill();
    return false;
  }

  /** Stops all at once and waits. Kills those that are late, and all if interrupted. */
  public static void stopAll(Collection<? extends ChildProcess> children) {
    for (ChildProcess child : children) {
      child.process.destroy();
    }
    try {
      for (ChildProcess child : children) {
        child.stop(STOP_TIMEOUT);
      }
    } catch (InterruptedException e) {
      for (ChildProcess child : children) {
        child.process.destroyForcibly();
      }
      Thread.currentThread().interrupt();
    }
  }

  /** Waits until the process has ended by itself, and returns its exit code. */
  public final int awaitEnd() throws InterruptedException {
    return process.waitFor();
  }

  /**
   * {@linkplain Poll#until Polls} a probe.
   *
   * @param what completes "waiting until"
   * @throws IllegalStateException with the end of the log, if the process ends or time runs out
   */
  public final void await(String what, Duration timeout, Callable<Boolean> probe)
      throws InterruptedException {
    try {
      Poll.until(timeout, () -> !isAlive() || probe.call());
    } catch (TimeoutException late) {
      throw new IllegalStateException(
          name + ": " + late.getMessage() + " waiting until " + what + logTail(), late.getCause());
    }
    if (!isAlive()) {
      throw new IllegalStateException(
          name + " ended with exit code " + process.exitValue() + logTail());
    }
  }

  /** The lines that a process wrote. Bytes that are not UTF-8 become replacement characters. */
  public static List<String> logLines(Path log) throws IOException {
    return new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
  }

  /** The end of the log, to be appended to a message. */
  public final String logTail() {
    try {
      List<String> lines = logLines(log);
      List<String> tail = lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size());
      return ". The end of its log (" + log + "):\n  " + String.join("\n  ", tail);
    } catch (IOException e) {
      return ". Its log " + log + " cannot be read: " + e.getMessage();
    }
  }
}
