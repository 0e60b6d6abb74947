package io.holdfast.cli.job;

import io.holdfast.cli.common.StopSignals;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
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

  /**
   * Ends every process that has a mark, or was seen to descend from one that has: SIGTERM, then
   * SIGKILL. What a process starts after its SIGTERM is left alone while it lives, because that is
   * how scripts clean up. The command itself needs no mark: the guard stands in its folder of
   * {@code /proc}, which no later process of that number inherits. It reads on during the grace,
   * because this process may be killed or stopped meanwhile.
   *
   * <p>A look misses a process that is started meanwhile, and the variables of one that is in
   * {@code exec}. So the job is gone after an empty look during which no process of the host has
   * forked or been in {@code exec}. The first such look has three tries; otherwise the job is gone
   * after three empty looks, 0.1 s apart. A list of {@code /proc} can miss both a parent that ends
   * and its child, so the guard also tries each process number that was given out meanwhile.
   *
   * <p>A shell cannot read with a time limit. So a clock writes the time into the same pipe. A time
   * after the limit then proves that no later limit was written before it, however slowly the shell
   * reads. Times are hundredths of a second.
   *
   * <p>The word {@code until} has that limit, and the time by which the job must be dead. At the
   * limit, or when the pipe closes, the guard acts alone. It repeats no SIGTERM of a running grace.
   *
   * <p>The word {@code end} has the time until which the processes may finish by themselves. Before
   * that time, {@code first} sends SIGTERM to the command, and {@code missed} to those outside this
   * process's group, or that ignore SIGINT. After {@code no-daemons}, that time ends with the last
   * process that is work. The guard reports the processes that it signals on its output, but no
   * more than fit into a pipe. If it acts alone, it also names them on standard error, afterwards,
   * because that write can block.
   *
   * <p>A process in the command's session is work, and one whose session still has its leader is a
   * daemon. A session without a leader is left by a double fork, but also by {@code su -c}. There,
   * a process is work if it has passed a login and has not detached: it holds the job's output, or
   * drains a pipe whose writer has ended, and is not under {@code nohup}. {@code su -} removes both
   * marks, so a new process in such a session that holds the job's output is reported as a stray.
   * It may be another job's, and is not signalled.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM TSTP PIPE
      marks=$1 grace=$2 tick=$3 limit=$4 last=$5
      command= ending= known= named= names= works= no_daemons= count=0
      read -r state <"/proc/$PPID/stat" && set -- ${state##*) } && home=$4 home_group=$3
      read_clock() { read -r now _ </proc/uptime && now=${now%.*}${now#*.}; }
      runs() { # and is no zombie without threads, and may be ended by us; sets born, group, session
        kill -0 "$1" && read -r state <"/proc/$1/stat" || return
        set -- ${state##*) }
        born=${20} group=$3 session=$4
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
      shares() { # a descriptor of the process, one of the job
        [ "/proc/$process/fd/$1" -ef "/proc/$PPID/fd/$2" ] && [ ! "/proc/$PPID/fd/$2" -ef /dev/null ]
      }
      holds_output() { shares 1 1 || shares 2 2 || shares 1 2 || shares 2 1; }
      drains() {
        input=/proc/$process/fd/0
        [ -p "$input" ] && ! shares 0 0 || return
        for one in $found; do
          [ ! "$input" -ef "/proc/$one/fd/1" ] && [ ! "$input" -ef "/proc/$one/fd/2" ] || return
        done
      }
      logged_in() { # which resets the limits, or at least names another user
        grep -qE "$marks" "/proc/$process/limits"
        [ $? = 1 ] || tr '\\0' '\\n' <"/proc/$process/environ" | grep ^LOGNAME= | grep -qvxF "LOGNAME=$LOGNAME"
      }
      nohup_in() { grep -q '^SigIgn:.*[13579bdf]$' "/proc/$1/status"; }
      detached() { { nohup_in "$process" && ! nohup_in $PPID; } || ! { holds_output || drains; }; }
      classify() { # One process with work decides, so the others need not delay the signal.
        kind=UNKNOWN
        case $found$named in *" $session "*) kind=DAEMON ;; esac
        if [ "$session" = "$home" ] ||
          { [ $kind = UNKNOWN ] && [ ! "$works" ] && ! detached && logged_in; }; then
          kind=WORK works=yes
        fi
      }
      has_work() (
        for process in $found; do
          runs "$process" && classify
          [ ! "$works" ] || exit 0
        done
        exit 1
      )
      report_strays() {
        runs $$ && since=$born
        for process in /proc/[0-9]*; do
          process=${process#/proc/}
          [ $count -lt 100 ] && [ ! -O "/proc/$process" ] && holds_output && runs "$process" || continue
          [ "$born" -ge "$since" ] && [ "$session" != "$home" ] && ! runs "$session" || continue
          count=$((count + 1))
          echo "stray $process"
        done
      }
      report() {
        for process in $found; do
          case $named in *" $process "*) continue ;; esac
          [ $count -lt 100 ] && runs "$process" || continue
          name=${state#*(}
          name=${name%)*}
          classify
          named="$named $process " names="$names, $name (pid $process)" count=$((count + 1))
          printf '%s %s %s\\n' $kind "$process" "$name"
        done
      }
      take_census() { # every process, with the addresses of its environment
        set -- /proc/[0-9]*/stat
        census="$* $(cut -d' ' -f1,50,51 "$@")"
      }
      any_in_exec() { # It has memory, but no code yet.
        grep -qsE '\\) ([^ ]+ ){20}[1-9][0-9]* [0-9]+ [0-9]+ 0 ' /proc/[0-9]*/stat
      }
      read_newest() { read -r _ _ _ _ newest </proc/loadavg; }
      newer_ended() { # than a process number. The child of one that has ended has a number already.
        process=$1
        while read_newest && [ "$process" -lt "$newest" ]; do
          [ ! -e "/proc/$((process += 1))" ] && [ "$process" -lt $(($1 + 100)) ] || return
        done
        [ "$process" = "$newest" ]
      }
      look_undisturbed() {
        read_newest
        since=$newest
        take_census
        before=$census
        look
        [ "$found" = ' ' ] && ! any_in_exec && take_census && [ "$census" = "$before" ] && newer_ended "$since"
      }
      is_gone() {
        [ "$found" = ' ' ] || look
        for _ in 1 2 3; do
          [ "$found" = ' ' ] || break
          look_undisturbed && return
          [ $empty = 0 ] || break
        done
        [ "$found" = ' ' ] || { empty=0; return 1; }
        [ $((empty += 1)) -ge 3 ]
      }
      end_by() { # the times for SIGKILL and for SIGTERM
        told= empty=0
        until is_gone; do
          read_clock
          if [ "$no_daemons" ] && [ "$now" -lt "$2" ] && [ $empty = 0 ] && ! has_work; then
            set -- $((now + grace)) 0
          fi
          if [ "$now" -ge "$1" ]; then
            report
            kill -KILL $found
          elif [ ! "$cleaning" ] && [ "$now" -ge "$2" ]; then
            report
            kill -TERM $found
            told=$found
          fi
          sleep 0.1
        done
      }
      is_outside() { [ "$group" != "$home_group" ]; }
      ignores_int() { grep -q '^SigIgn:.*[2367abef]$' "/proc/$one/status"; }
      end_missed() ( # two tests, of which a process must pass one
        look
        missed=
        for one in $found; do
          runs "$one" && { $1 || $2; } && missed="$missed $one"
        done
        found=$missed
        report
        kill -TERM $found
      )
      dismiss() { # a subshell, whose sleep an enclosing job's guard would take for work
        children=
        kill -STOP "$1" && read -r children <"/proc/$1/task/$1/children"
        kill -KILL "$1" $children
      }
      while sleep "$tick" && read_clock && echo "now $now" >"/proc/$$/fd/0"; do
        :
      done 3>&- &
      clock=$!
      while read -r word value more; do
        case $word in
          command) cd "/proc/$value" && command=$value ;;
          until) limit=$value last=${more:-$value} ;;
          no-daemons) no_daemons=yes ;;
          kill) last=0; break ;;
          now) [ "$value" -lt "$limit" ] || break ;;
          end)
            read_clock
            waits=yes
            [ "${value:-0}" -gt "$now" ] || value=$now waits=
            if [ "$ending" ]; then
              [ "$value" -lt "$ending" ] || continue
              dismiss $!
            fi
            look # while the parents live
            { end_by $((value + grace)) "$value"; [ ! "$waits" ] || report_strays; echo done >"/proc/$$/fd/0"; } &
            ending=$value
            ;;
          first) [ ! -e stat ] || kill -TERM $command ;;
          missed) read_clock; [ "$now" -ge "${ending:-0}" ] || end_missed "$value" "$more" ;;
          *) break ;;
        esac
      done
      dismiss $clock
      read_clock
      if [ "$word" != done ]; then
        last=$((now + grace < last ? now + grace : last)) no_daemons= sigterm=0
        if [ "$ending" ]; then
          if [ "$now" -ge "$ending" ]; then sigterm=$last; else dismiss $!; fi
        fi
        end_by $last $sigterm
        [ ! "$names" ] || echo alone
      fi
      [ ! "$names" ] || [ "$word" = kill ] || printf 'holdfast: the watchdog terminated %s\\n' "${names#, }" | tr -c ' -~\\n' '?' >&3
      wait
      """;

  /**
   * Runs its arguments where no signal to this process's group reaches them, whatever locale and
   * path the caller has.
   */
  private static final String APART =
      "exec 3>&2 2>/dev/null; export LC_ALL=C PATH=\"$PATH:/usr/bin:/bin\";"
          + " command -v setsid && exec setsid \"$@\"; exec \"$@\"";

  private static final String NOT_STARTED = "not-started";
  private static final Pattern TERMINATED =
      Pattern.compile("(?m)^(WORK|DAEMON|UNKNOWN) (\\d+) (.*)$");
  private static final Pattern STRAY = Pattern.compile("(?m)^stray (\\d+)$");

  private final JobMarks marks;
  private final Job.Terms terms;

  // All guarded by this.
  private Process script;
  private @Nullable Process command;
  private boolean ending;
  private boolean awaitsDaemons = true;
  private long endTime = Long.MAX_VALUE;
  private final StringBuilder reports = new StringBuilder();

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
    return shell(
            APART,
            "apart",
            "sh",
            "-c",
            SCRIPT,
            "guard",
            marks.pattern(),
            Long.toString(TimeUnit.MILLISECONDS.convert(terms.grace()) / 10),
            BigDecimal.valueOf(terms.deadlines().tick().toMillis(), 3).toPlainString(),
            timeAfter(JobDeadlines::silence),
            timeAfter(JobDeadlines::untilSigkill))
        .redirectError(Redirect.INHERIT)
        .start();
  }

  static Process startShell(String... scriptAndArguments) throws IOException {
    return shell(scriptAndArguments)
        .redirectOutput(Redirect.DISCARD)
        .redirectError(Redirect.DISCARD)
        .start();
  }

  private static ProcessBuilder shell(String... scriptAndArguments) {
    List<String> words = new ArrayList<>(List.of("sh", "-c"));
    words.addAll(List.of(scriptAndArguments));
    return new ProcessBuilder(words);
  }

  /** Reads the time before the lease, so that a pause between the two makes the limit earlier. */
  private String timeAfter(Function<JobDeadlines, Duration> wait) throws IOException {
    return Long.toString(now() + wait.apply(terms.deadlines()).toMillis() / 10);
  }

  private static long now() throws IOException {
    String uptime = Files.readString(UPTIME);
    return Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", ""));
  }

  /** Starts the job's command. If that fails, the watch is over. */
  synchronized Process start(ProcessBuilder builder) throws IOException {
    marks.putOn(builder, "echo " + NOT_STARTED + " 2>/dev/null >>/proc/" + script.pid() + "/fd/1");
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
    while (!running.waitFor(terms.deadlines().tick().toMillis(), TimeUnit.MILLISECONDS)) {
      try {
        revive();
        tell(
            "until "
                + timeAfter(JobDeadlines::silence)
                + " "
                + timeAfter(JobDeadlines::untilSigkill));
      } catch (IOException later) {
        // The former limit stays.
      }
    }
  }

  /**
   * Ends the job unless it finishes within a time, and waits until it is gone.
   *
   * @throws IOException if the script was killed and no other can be started
   */
  void endAfter(Duration wait) throws IOException, InterruptedException {
    Process ender;
    do {
      ender = announceEnd(wait);
      prolongWhile(ender);
    } while (wasKilled(ender));
  }

  /** As {@link #endAfter}, but returns at once, with the script that ends the job. */
  synchronized Process announceEnd(Duration wait) throws IOException {
    ending = true;
    endTime = Math.min(endTime, now() + TimeUnit.MILLISECONDS.convert(wait) / 10);
    revive();
    tellState();
    return script;
  }

  /**
   * After {@link #announceEnd}, sends SIGTERM to the command alone. The script does it, because it
   * must first have seen the descendants that have no mark.
   */
  void terminateCommand() {
    tell("first");
  }

  /** After {@link #announceEnd}, sends SIGTERM to those that a signal has missed. */
  void terminateMissed(boolean outsideGroup, boolean ignoringSigint) {
    tell(
        "missed "
            + (outsideGroup ? "is_outside " : "false ")
            + (ignoringSigint ? "ignores_int" : "false"));
  }

  /** Call it before {@link #announceEnd}. */
  synchronized void awaitNoDaemons() {
    awaitsDaemons = false;
  }

  /** Sends SIGKILL to the whole job. */
  void kill() {
    tell("kill");
  }

  /** Whether a process is in this one's group. One that has exited counts as a member. */
  static boolean isInGroup(long pid) {
    try {
      return groupOf(Long.toString(pid)).equals(groupOf("self"));
    } catch (IOException gone) {
      return true;
    }
  }

  private static String groupOf(String process) throws IOException {
    String stat = Files.readString(Path.of("/proc", process, "stat"), StandardCharsets.ISO_8859_1);
    return stat.substring(stat.lastIndexOf(')')).split(" ", -1)[3];
  }

  synchronized List<Job.Terminated> terminated() {
    readReports();
    return TERMINATED
        .matcher(reports)
        .results()
        .map(
            it ->
                new Job.Terminated(
                    Long.parseLong(it.group(2)), it.group(3), Job.Role.valueOf(it.group(1))))
        .distinct()
        .toList();
  }

  synchronized List<String> strays() {
    readReports();
    return STRAY.matcher(reports).results().map(it -> it.group(1)).distinct().toList();
  }

  boolean failedToStart() {
    return hasReported(NOT_STARTED);
  }

  /** Whether the ended script has signalled a process without an order to end the job. */
  boolean hasActedAlone() {
    return hasReported("alone");
  }

  private synchronized boolean hasReported(String line) {
    readReports();
    return reports.toString().lines().anyMatch(line::equals);
  }

  private void readReports() {
    try {
      InputStream output = script.getInputStream();
      reports.append(new String(output.readNBytes(output.available()), StandardCharsets.UTF_8));
    } catch (IOException closed) {
      // It has no more to report.
    }
  }

  /**
   * Replaces a script that was killed, and continues one that was stopped. Its children end the
   * job; to find them costs too much to do it while the job simply runs.
   */
  private synchronized void revive() throws IOException {
    if (wasKilled(script)) {
      readReports();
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
    return !process.isAlive() && process.exitValue() > StopSignals.SIGNALLED;
  }

  private void tellState() {
    if (command != null && command.isAlive()) {
      tell("command " + command.pid());
    }
    if (!awaitsDaemons) {
      tell("no-daemons");
    }
    if (ending) {
      tell("end " + endTime);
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
