package io.holdfast.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A second process, a small shell script, that ends a job on Linux. It holds the other end of a
 * pipe, which closes when this process is gone, however that came about. Through the pipe this
 * process also says, again and again, until when the job may run without another word. Any thread.
 */
final class JobGuard {
  /**
   * Seconds since the machine started. It goes on while the machine sleeps, as the service does.
   */
  private static final Path UPTIME = Path.of("/proc/uptime");

  /** Exit codes above this tell of a signal. */
  static final int SIGNALLED = 128;

  /**
   * Ends every process that has a mark, or was seen to descend from one that has: SIGTERM, then
   * SIGKILL. What a process starts after its SIGTERM is left alone while it lives, because that is
   * how scripts clean up. The guard looks again when it has found none, because a look misses what
   * is started meanwhile. The command itself needs no mark: the guard stands in its folder of
   * {@code /proc}, which no later process of that number inherits. It reads on during the grace,
   * because this process may be killed or stopped meanwhile.
   *
   * <p>A shell cannot read with a time limit. So a clock writes the time into the same pipe. A time
   * after the limit then proves that no later limit was written before it, however slowly the shell
   * reads. Times are hundredths of a second.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM TSTP
      marks=$1 grace_alone=$2 grace=$3 tick=$4 limit=$5 command= ending= known=
      read_clock() { read -r now _ </proc/uptime && now=${now%.*}${now#*.}; }
      runs() { # and is no zombie without threads, and may be ended by us; sets born
        kill -0 "$1" && read -r state <"/proc/$1/stat" || return
        set -- ${state##*) }
        born=${20}
        [ "$1 ${18}" != 'Z 1' ]
      }
      add() { # files of processes, or NUMBER, or NUMBER:BORN
        parents=
        for one; do
          process=${one#/proc/}
          process=${process%[/:]*}
          case $found in *" $process "*) continue ;; esac
          runs "$process" || continue
          case $one in *:"$born") ;; *:*) continue ;; esac
          found="$found$process " known="$known $process:$born" parents="$parents|$process"
          case $told in *" $process "*) cleaning=yes ;; esac
        done
      }
      look() {
        set -- $known
        found=' ' known= cleaning=
        [ -e stat ] || command=
        add $command "$@" $(grep -lsE "$marks" /proc/[0-9]*/environ /proc/[0-9]*/limits)
        while [ "$parents" ]; do
          add $(grep -lsxE "PPid:.(${parents#|})" /proc/[0-9]*/status)
        done
      }
      end_by() {
        told= empty=0
        while look; [ "$found" != ' ' ] || [ $((empty += 1)) -lt 3 ]; do
          [ "$found" = ' ' ] || empty=0
          read_clock
          if [ "$now" -ge "$1" ]; then
            kill -KILL $found
          elif [ ! "$cleaning" ]; then
            kill -TERM $found
            told=$found
          fi
          sleep 0.1
        done
      }
      while sleep "$tick" && read_clock && echo "now $now" >"/proc/$$/fd/0"; do
        :
      done &
      clock=$!
      while read -r word value; do
        case $word in
          command) cd "/proc/$value" && command=$value ;;
          until) limit=$value ;;
          now) [ "$value" -lt "$limit" ] || break ;;
          end)
            [ ! "$ending" ] || continue
            look # while the parents live
            { read_clock; end_by $((now + grace)); echo done >"/proc/$$/fd/0"; } &
            ending=yes
            ;;
          *) break ;;
        esac
      done
      kill -KILL $clock
      read_clock
      [ "$word" = done ] || end_by $((now + grace_alone < limit ? now + grace_alone : limit))
      wait
      """;

  /**
   * Runs its arguments where no signal to this process's group reaches them, whatever locale and
   * path the caller has.
   */
  private static final String APART =
      "export LC_ALL=C PATH=\"$PATH:/usr/bin:/bin\";"
          + " command -v setsid && exec setsid \"$@\"; exec \"$@\"";

  private final JobMarks marks;
  private final Job.Terms terms;

  // All guarded by this.
  private Process script;
  private @Nullable Process command;
  private boolean ending;

  /**
   * Starts to keep watch.
   *
   * @throws IOException if there is no shell or no {@code /proc}
   */
  JobGuard(Job.Terms terms) throws IOException {
    this.marks = JobMarks.draw();
    this.terms = terms;
    this.script = startScript();
  }

  private Process startScript() throws IOException {
    return startShell(
        APART,
        "apart",
        "sh",
        "-c",
        SCRIPT,
        "guard",
        marks.pattern(),
        Long.toString(terms.graceWithoutUs().toMillis() / 10),
        Long.toString(TimeUnit.MILLISECONDS.convert(terms.grace()) / 10),
        BigDecimal.valueOf(terms.wordMillis(), 3).toPlainString(),
        limit());
  }

  static Process startShell(String... scriptAndArguments) throws IOException {
    List<String> words = new ArrayList<>(List.of("sh", "-c"));
    words.addAll(List.of(scriptAndArguments));
    return new ProcessBuilder(words)
        .redirectOutput(Redirect.DISCARD)
        .redirectError(Redirect.DISCARD)
        .start();
  }

  /** Reads the time before the lease, so that a pause between the two makes the limit earlier. */
  private String limit() throws IOException {
    String uptime = Files.readString(UPTIME);
    long now = Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", ""));
    return Long.toString(now + terms.silenceMillis() / 10);
  }

  /** Starts the job's command. If that fails, the watch is over. */
  synchronized Process start(ProcessBuilder builder) throws IOException {
    marks.putOn(builder);
    try {
      Process started = builder.start();
      command = started;
      tellState();
      return started;
    } catch (IOException notStarted) {
      tell("done");
      throw notStarted;
    }
  }

  /** Lets the job go on, until a process has ended. */
  void prolongWhile(Process running) throws InterruptedException {
    while (!running.waitFor(terms.wordMillis(), TimeUnit.MILLISECONDS)) {
      try {
        revive();
        tell("until " + limit());
      } catch (IOException later) {
        // The former limit stays.
      }
    }
  }

  /**
   * Ends the job, and waits until it is gone.
   *
   * @throws IOException if the script was killed and no other can be started
   */
  void end() throws IOException, InterruptedException {
    Process ender;
    do {
      synchronized (this) {
        ending = true;
        revive();
        tellState();
        ender = script;
      }
      prolongWhile(ender);
    } while (wasKilled(ender));
  }

  /**
   * Replaces a script that was killed, and continues one that was stopped. Its children end the
   * job; to find them costs too much to do it while the job simply runs.
   */
  private synchronized void revive() throws IOException {
    if (wasKilled(script)) {
      script = startScript();
      tellState();
    } else if (ending || isStopped(script.toHandle())) {
      String stopped =
          Stream.concat(Stream.of(script.toHandle()), script.descendants())
              .filter(JobGuard::isStopped)
              .map(process -> Long.toString(process.pid()))
              .collect(Collectors.joining(" "));
      if (!stopped.isEmpty()) {
        startShell("kill -CONT " + stopped); // Java cannot send this signal.
      }
    }
  }

  private static boolean isStopped(ProcessHandle process) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))
          .contains("State:\tT (stopped)");
    } catch (IOException gone) {
      return false;
    }
  }

  private static boolean wasKilled(Process process) {
    return !process.isAlive() && process.exitValue() > SIGNALLED;
  }

  private void tellState() {
    if (command != null && command.isAlive()) {
      tell("command " + command.pid());
    }
    if (ending) {
      tell("end");
    }
  }

  /** Says a line to the script. One that it does not know is like the end of this process. */
  synchronized void tell(String line) {
    try {
      OutputStream words = script.getOutputStream();
      words.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
      words.flush();
    } catch (IOException gone) {
      // It has ended.
    }
  }
}
