package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.Listeners;
import io.holdfast.chaos.hosts.ProcessTable.Entry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds a server that crashed as it started, too quickly for any look. A script on the host, or in
 * the container, records the programs that begin after a start. The rule: if the parent of the
 * process that listens had launched the same thing before, and that process is gone, then a server
 * has exited.
 *
 * <p>A launch is an exec, so workers, forked daemons and shells between fork and exec are none. Two
 * launches are the same if their command line, environment and directory are, which tells the peers
 * of one machine apart.
 */
public final class StartSampler {
  /** With 20 ms between them. Ordinary looks see a server that lives longer. */
  private static final int STEPS = 500;

  /** How long the record then waits for the peer to become ready. */
  private static final int KEEP_SECONDS = 120;

  /** More new ids in one step would cost too much to try, or come from a made-up /proc. */
  private static final int IDS_PER_STEP_MAX = 5_000;

  /** The first line of a record. */
  private static final String RECORDING = "holdfast-chaos: recording";

  private static final String INCOMPLETE = "holdfast-chaos: incomplete";

  /** Names the last id before the record. Smaller ones were given out after all larger ones. */
  private static final Pattern WRAPPED = Pattern.compile("wrapped since (\\d{1,9})");

  /** The checksum of nothing says that the process was ending, or that a tool is missing. */
  private static final Pattern LAUNCH =
      Pattern.compile("launch (?!e3b0c44298fc)(\\p{XDigit}{64}) +- (.*)");

  private static final Pattern GONE = Pattern.compile("gone (\\d{1,9}) before (\\d{1,9}) began");

  /**
   * Prints the launch of hf_pid, given hf_stat and its fields from the third. It prints nothing for
   * a process that has the flag PF_FORKNOEXEC or hides its arguments; see proc(5). The environment
   * may hold secrets, so only a checksum is kept. It omits what changes with each restart: the
   * order under bash, and some variables under systemd.
   */
  private static final String LAUNCH_FUNCTION =
      """
      hf_launch() {
        [ $(($7 & 64)) = 0 ] && [ "${46:-0}" != 0 ] || return 0
        hf_sum=$({ { cat "/proc/$hf_pid/cmdline" && LC_ALL=C sort -z "/proc/$hf_pid/environ"; } | tr '\\0' '\\n' |
          grep -aEv '^(INVOCATION_ID|JOURNAL_STREAM|(SYSTEMD_EXEC|LISTEN|WATCHDOG)_PID)=' &&
          cd -P "/proc/$hf_pid/cwd" && pwd; } | sha256sum)
        printf '%s\\n' "launch $hf_sum $hf_stat"
      }""";

  private record Launch(String checksum, Entry process) {}

  private StartSampler() {}

  /**
   * Records the processes after hf_last on standard output, which is hf_file, and ends when that
   * file is removed. It learns of new processes from the last id that the kernel gave out, which
   * wraps around to 300, and ignores threads and the tools of other samplers. Without {@code sort
   * -z}, it could not tell environments apart.
   */
  private static String sampler() {
    return """
        trap 'rm -f "$hf_file"' EXIT
        trap '' HUP
        sort -z </dev/null && sha256sum </dev/null >/dev/null || exit
        echo '%1$s'
        %2$s
        hf_steps=0 hf_watched= hf_first=$hf_last hf_wrapped=
        while [ -e "$hf_file" ] && [ $((hf_steps += 1)) -le %3$d ]; do
          read -r _ _ _ _ hf_top </proc/loadavg
          hf_next=
          if [ -n "$hf_wrapped" ]; then
            [ $((hf_top + %4$d)) -lt "$hf_first" ] || { echo '%6$s'; break; }
          elif [ "$hf_top" -lt "$hf_last" ]; then
            hf_top=$(cat /proc/sys/kernel/pid_max) hf_next=299 hf_wrapped=1
            echo "wrapped since $hf_first"
          fi
          [ "$hf_top" -ge "$hf_last" ] && [ $((hf_top - hf_last)) -le %4$d ] || { echo '%6$s'; break; }
          hf_items=$hf_watched hf_watched=
          while [ "$hf_last" -lt "$hf_top" ]; do hf_items="$hf_items $((hf_last += 1)):"; done
          hf_last=${hf_next:-$hf_last}
          for hf_item in $hf_items; do
            hf_pid=${hf_item%%:*} hf_stat=
            read -r hf_stat <"/proc/$hf_pid/stat"
            case $hf_stat in *'(sleep)'* | *'(cat)'* | *'(tr)'* | *'(grep)'* | *'(sort)'* | *'(sha256sum)'*) continue ;; esac
            set -- ${hf_stat##*) }
            if [ $# = 0 ] || [ "$1${18}" = Z1 ]; then
              [ -n "${hf_item#*:}" ] && read -r _ _ _ _ hf_top </proc/loadavg && [ "$hf_top" -ge "$hf_last" ] || continue
              echo "gone $hf_pid before $((hf_top + 1)) began" || exit
            elif [ "${36}" != -1 ]; then
              hf_now=$hf_pid:$(($7 & 64))-${46}-${47}
              hf_watched="$hf_watched $hf_now"
              [ "$hf_now" = "$hf_item" ] || hf_launch "$@" || exit
            fi
          done
          sleep 0.02 || { echo '%6$s'; break; }
        done
        hf_steps=0
        while [ -e "$hf_file" ] && [ $((hf_steps += 1)) -le %5$d ]; do sleep 1; done
        exit"""
        .formatted(RECORDING, LAUNCH_FUNCTION, STEPS, IDS_PER_STEP_MAX, KEEP_SECONDS, INCOMPLETE);
  }

  /**
   * A script that leaves the sampler behind and never fails.
   *
   * @param formerId of the sampler that this one replaces
   */
  static String begin(String id, String formerId) {
    return """
        (
        set -C
        umask 077
        read -r _ _ _ _ hf_last </proc/loadavg || exit
        exec >%1$s
        hf_file=%1$s hf_last=$hf_last $(command -v setsid) sh <<'END_%3$s' &
        {
        %4$s
        } </dev/null
        END_%3$s
        rm -f %2$s &
        ) >/dev/null 2>&1 || :"""
        .formatted(file(id), file(formerId), id, sampler());
  }

  /**
   * The sampler of a container that has just started. It stays in the foreground, because process 1
   * would adopt it otherwise, and might take its end for that of the server.
   *
   * @param id a new one for each start, because a record outlives a kill
   */
  public static String inContainer(String id) {
    return """
        rm -f "${TMPDIR:-/tmp}"/holdfast-chaos-*.start
        umask 077
        hf_file=%s hf_last=1
        exec >"$hf_file"
        %s"""
        .formatted(file(id), sampler());
  }

  /**
   * A script that ends the sampler, and prints what {@link #exitIn} reads.
   *
   * @param processes those that may listen, as {@code pid:start-time}
   */
  public static String read(String id, List<Integer> ports, String processes) {
    return """
        %s
        cat %s /proc/[0-9]*/stat 2>/dev/null || :
        %s
        %s
        for hf_process in %s; do
          hf_pid=${hf_process%%:*}
          read -r hf_stat <"/proc/$hf_pid/stat" && hf_launch ${hf_stat##*) } || :
        done 2>/dev/null"""
        .formatted(
            Listeners.owners(ports, processes), file(id), end(id), LAUNCH_FUNCTION, processes);
  }

  /** A script that ends the sampler. */
  static String end(String id) {
    return "rm -f " + file(id) + " 2>/dev/null || :";
  }

  private static String file(String id) {
    return "\"${TMPDIR:-/tmp}/holdfast-chaos-" + id + ".start\"";
  }

  /**
   * Whether the output of {@link #read} could show an exit. The listener has no launch if it is a
   * forked daemon, or if the shell may not inspect it.
   */
  static boolean isComplete(String output) {
    String listener = Listeners.oldest(output).orElse("");
    return output.lines().anyMatch(RECORDING::equals)
        && output.lines().noneMatch(INCOMPLETE::equals)
        && launches(output).stream().anyMatch(it -> it.process().identity().equals(listener));
  }

  /** How a server has exited before the one that listens, by the output of {@link #read}. */
  public static Optional<String> exitIn(String output) {
    return predecessor(output)
        .map(it -> "process " + it + " ended as it started, and its parent replaced it");
  }

  private static Optional<Entry> predecessor(String output) {
    List<Entry> live = output.lines().flatMap(it -> ProcessTable.entry(it).stream()).toList();
    List<Launch> launches = launches(output);
    String listener = Listeners.oldest(output).orElse("");
    // A wrapper counts as what it has become. The listener may have changed its title since.
    Map<String, Launch> lastLaunches = new LinkedHashMap<>();
    launches.forEach(it -> lastLaunches.put(it.process().identity(), it));
    Launch current = lastLaunches.get(listener);
    if (current == null) {
      return Optional.empty();
    }
    for (Launch next : launches) {
      Entry server = next.process();
      // One wrapper with one command line may become different programs, as systemd-executor does.
      if (!server.identity().equals(listener)
          || !server.program().equals(current.process().program())) {
        continue;
      }
      for (Launch launch : lastLaunches.values()) {
        Entry former = launch.process();
        // A daemon that executes itself again may be adopted by the parent of its first process,
        // but it begins while that process lives.
        if (launch.checksum().equals(next.checksum())
            && former.parent() == server.parent()
            && !Listeners.oldest(Stream.of(listener, former.identity())).orElse("").equals(listener)
            && live.stream().noneMatch(it -> it.identity().equals(former.identity()))
            && (!ServerLife.isDetached(server, former, live)
                || wasGoneBefore(output, former.pid(), server.pid()))) {
          return Optional.of(former);
        }
      }
    }
    return Optional.empty();
  }

  private static List<Launch> launches(String output) {
    return matches(LAUNCH, output)
        .flatMap(
            line ->
                ProcessTable.entry(line.group(2)).map(it -> new Launch(line.group(1), it)).stream())
        .toList();
  }

  /** Whether one process was seen gone before the id of another was given out. */
  static boolean wasGoneBefore(String output, int former, int next) {
    long first =
        matches(WRAPPED, output).mapToLong(it -> Long.parseLong(it.group(1))).max().orElse(0);
    LongUnaryOperator order = id -> id <= first ? id + Integer.MAX_VALUE : id;
    return matches(GONE, output)
        .filter(it -> Integer.parseInt(it.group(1)) == former)
        .anyMatch(it -> order.applyAsLong(Long.parseLong(it.group(2))) <= order.applyAsLong(next));
  }

  private static Stream<Matcher> matches(Pattern pattern, String output) {
    return output.lines().map(pattern::matcher).filter(Matcher::matches);
  }
}
