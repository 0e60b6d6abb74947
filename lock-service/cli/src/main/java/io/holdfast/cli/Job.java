package io.holdfast.cli;

import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A command with all processes that it starts. They end together, also when this process is killed
 * or stopped and can do nothing.
 *
 * <p>On Linux a second process, a small shell script, keeps watch. It holds the other end of a
 * pipe, which closes when this process is gone, however that came about. Through the pipe this
 * process also says, again and again, until when the command may run without another word. It finds
 * the command's processes by a variable in their environment, because the parents of a process may
 * be gone. A job within a job has both marks, so that the outer one ends it too. Without a shell or
 * {@code /proc} this process has to be alive to end the command.
 */
final class Job {
  private static final String MARK = "HOLDFAST_JOB";
  private static final Path PROCESSES = Path.of("/proc/self/environ");

  /**
   * Seconds since the machine started. It goes on while the machine sleeps, as the service does.
   */
  private static final Path UPTIME = Path.of("/proc/uptime");

  private static final int WORDS_PER_TTL = 20;
  private static final long WORD_MILLIS_MIN = 100;
  private static final long WORD_MILLIS_MAX = 1000;

  /** If the lease is lost while this process runs, it has this part of the TTL to say so. */
  private static final int LAST_WORD_PARTS_PER_TTL = 4;

  /**
   * Ends every process that has the mark: SIGTERM, then SIGKILL. It looks again when it has found
   * none, because a process that was just being started has no environment yet. The command itself
   * needs no mark: the guard stands in its folder of {@code /proc}, which no later process of that
   * number inherits. It reads on during the grace, because this process may be killed or stopped
   * meanwhile.
   *
   * <p>A shell cannot read with a time limit. So a clock writes the time into the same pipe. A time
   * after the limit then proves that no later limit was written before it, however slowly the shell
   * reads. Times are hundredths of a second.
   */
  private static final String GUARD =
      """
      trap '' HUP INT QUIT TERM TSTP
      mark=$1 limit=$5 command= ending=
      end_within() {
        deadline=$(($(date +%s) + $1)) told=' ' empty=0
        while :; do
          empty=$((empty + 1))
          now=$(date +%s)
          [ -e cwd ] || command=
          for file in $command $(grep -ls "$mark" /proc/[0-9]*/environ); do
            empty=0 process=${file#/proc/} process=${process%/environ}
            if [ "$now" -ge "$deadline" ]; then
              kill -KILL "$process"
            elif [ "${told#* $process }" = "$told" ]; then
              kill -TERM "$process"
              told="$told$process "
            fi
          done
          [ $empty -lt 3 ] || break
          sleep 0.1
        done
      }
      while sleep "$4" && read -r now _ </proc/uptime && echo "now ${now%.*}${now#*.}" >"/proc/$$/fd/0"; do
        :
      done &
      clock=$!
      while read -r word value; do
        case $word in
          command) cd "/proc/$value" && command=$value ;;
          until) limit=$value ;;
          now) [ "$value" -lt "$limit" ] || break ;;
          end)
            [ "$ending" ] || { end_within "$3"; echo done >"/proc/$$/fd/0"; } &
            ending=yes
            ;;
          *) break ;;
        esac
      done
      kill -KILL $clock
      case $word in done) ;; now) end_within 0 ;; *) end_within "$2" ;; esac
      wait
      """;

  /** Runs its arguments where no signal to this process's group reaches them. */
  private static final String APART = "command -v setsid && exec setsid \"$@\"; exec \"$@\"";

  private final Process command;
  private final Optional<Guard> guard;
  private final Duration grace;

  private Job(Process command, Optional<Guard> guard, Duration grace) {
    this.command = command;
    this.guard = guard;
    this.grace = grace;
  }

  /**
   * How long a command may run.
   *
   * @param ttl for how long the lock outlives this process
   * @param remaining for how long the lock is certainly held without a further keep-alive
   * @param grace between SIGTERM and SIGKILL when {@link #end} is called
   */
  record Terms(Duration ttl, Supplier<Duration> remaining, Duration grace) {
    /**
     * If this process is killed, the service keeps the lock for two thirds of the TTL at least. The
     * command must be gone by then.
     */
    private Duration graceWithoutUs() {
      Duration half = ttl.dividedBy(2);
      return half.compareTo(grace) < 0 ? half : grace;
    }

    private long wordMillis() {
      return Math.max(WORD_MILLIS_MIN, Math.min(WORD_MILLIS_MAX, ttl.toMillis() / WORDS_PER_TTL));
    }

    /** For how long the command may run if this process says nothing more. */
    private long silenceMillis() {
      long held = remaining.get().toMillis() - wordMillis(); // The clock may be late by that.
      return Math.max(held, ttl.toMillis() / LAST_WORD_PARTS_PER_TTL);
    }
  }

  /**
   * Starts a command that uses this process's input and output.
   *
   * @param variables more for its environment
   * @throws IOException if it cannot be started
   */
  static Job start(List<String> command, Map<String, String> variables, Terms terms)
      throws IOException {
    String mark = UUID.randomUUID().toString();
    Optional<Guard> guard = startGuard(mark, terms);
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().putAll(variables);
    builder.environment().merge(MARK, mark, (outer, own) -> outer + " " + own);
    try {
      Process started = builder.start();
      guard.ifPresent(it -> it.tell("command " + started.pid()));
      return new Job(started, guard, terms.grace());
    } catch (IOException notStarted) {
      guard.ifPresent(it -> it.tell("done"));
      throw notStarted;
    }
  }

  private static Optional<Guard> startGuard(String mark, Terms terms) {
    try {
      return Files.isReadable(PROCESSES) ? Optional.of(Guard.start(mark, terms)) : Optional.empty();
    } catch (IOException noShell) {
      return Optional.empty();
    }
  }

  boolean isAlive() {
    return command.isAlive();
  }

  /** Waits until the command has ended by itself or was ended, and returns its exit code. */
  int awaitEnd() throws InterruptedException {
    if (guard.isPresent()) {
      guard.get().tellLimitsWhile(command);
    }
    return command.waitFor();
  }

  /** Ends the command and all that it started, and waits until they are gone. */
  void end() throws InterruptedException {
    if (guard.isPresent()) {
      guard.get().tell("end");
      guard.get().tellLimitsWhile(guard.get().process);
    } else {
      List<ProcessHandle> all =
          Stream.concat(command.descendants(), Stream.of(command.toHandle())).toList();
      all.forEach(ProcessHandle::destroy);
      if (!command.waitFor(grace.toMillis(), TimeUnit.MILLISECONDS)) {
        all.forEach(ProcessHandle::destroyForcibly);
      }
    }
    command.waitFor();
  }

  /** The process that keeps watch. */
  private record Guard(Process process, Writer words, Terms terms) {
    static Guard start(String mark, Terms terms) throws IOException {
      Process process =
          new ProcessBuilder(
                  "sh",
                  "-c",
                  APART,
                  "apart",
                  "sh",
                  "-c",
                  GUARD,
                  "guard",
                  mark,
                  Long.toString(terms.graceWithoutUs().toSeconds()),
                  Long.toString(terms.grace().toSeconds()),
                  BigDecimal.valueOf(terms.wordMillis(), 3).toPlainString(),
                  limit(terms))
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD)
              .start();
      return new Guard(process, process.outputWriter(StandardCharsets.US_ASCII), terms);
    }

    /** Reads the time before the lease, so that a pause between the two makes the limit earlier. */
    private static String limit(Terms terms) throws IOException {
      String uptime = Files.readString(UPTIME);
      long now = Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", ""));
      return Long.toString(now + terms.silenceMillis() / 10);
    }

    void tellLimitsWhile(Process running) throws InterruptedException {
      while (!running.waitFor(terms.wordMillis(), TimeUnit.MILLISECONDS)) {
        try {
          tell("until " + limit(terms));
        } catch (IOException noClock) {
          // The former limit stays.
        }
      }
    }

    void tell(String line) {
      try {
        words.write(line + "\n");
        words.flush();
      } catch (IOException gone) {
        // It has ended.
      }
    }
  }
}
