package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.Listeners;
import io.holdfast.chaos.cluster.PacketFilter;
import io.holdfast.chaos.hosts.Inventory.Commands;
import io.holdfast.chaos.hosts.Inventory.Service;
import io.holdfast.pages.ShellQuotes;
import java.util.List;

/**
 * The text of every script, for POSIX sh on Linux. {@link DryRun} prints the same text that runs.
 * Variables begin with {@code hf_}, so that they hide none of the user's.
 */
final class Scripts {
  static final int LOG_BYTES_MAX = 16 << 20;

  /** The line between the standard error of {@code find} and its output. */
  static final String FOUND = "holdfast-chaos: found";

  /** The line between the output of {@code find} and the process table. */
  static final String TABLE = "holdfast-chaos: processes seen by";

  /** The last line of {@link #end} if the fault was already over. */
  static final String OVER = "holdfast-chaos: the fault was over";

  /** The last line of {@link #end} if nothing would have ended the fault without the harness. */
  static final String UNGUARDED = "holdfast-chaos: the watchdog was gone";

  /** Changes nothing; shows that the shell and the watchdog work. */
  static final Fault NOTHING = new Fault(":", ":", ":");

  /** A renewal may add its file while the first attempt runs. */
  private static final String DISMISS = "rm -rf \"$hf_dir\" 2>/dev/null || rm -rf \"$hf_dir\"";

  /** Prints the variable in which sshd names its port. It asks the ancestors, as sudo drops it. */
  private static final String SSH_CONNECTION =
      """
      hf_pid=$$
      while [ "${hf_pid:-0}" -gt 1 ]; do
        tr '\\0' '\\n' <"/proc/$hf_pid/environ" | grep '^SSH_CONNECTION=' || :
        hf_pid=$(sed 's/.*) . //; s/ .*//' "/proc/$hf_pid/stat") || break
      done 2>/dev/null""";

  private static final String SBIN = "PATH=$PATH:/usr/sbin:/sbin\n";

  /**
   * A fault as scripts.
   *
   * @param intact fails if something else has ended the fault
   * @param undo must be harmless if {@code make} has not run, or if it runs twice
   */
  record Fault(String make, String intact, String undo) {}

  private Scripts() {}

  /**
   * Starts a watchdog, then makes a fault. The watchdog undoes it after {@code leaseSeconds}
   * without a {@link #renew}. It depends on no connection, because docker exec and kubectl exec do
   * not end a process when their client dies, and it counts sleeps, because the clock may jump.
   */
  static String begin(String id, Fault fault, int leaseSeconds) {
    // If the watchdog acts while the fault is still being made, the last lines undo it again,
    // even if making it has failed, or nobody reads the output any more.
    return directory(id)
        + """
        mkdir -m 700 "$hf_dir"
        (
        hf_dir=$hf_dir $(command -v setsid) sh >/dev/null 2>&1 <<'END_%1$s' &
        {
        trap '' HUP
        hf_quiet=0
        while [ "$hf_quiet" -lt %2$d ]; do
          sleep 1
          [ -d "$hf_dir" ] || exit
          hf_quiet=$((hf_quiet + 1))
          if [ -e "$hf_dir/alive" ]; then rm -f "$hf_dir/alive"; hf_quiet=0; fi
        done
        %5$s
        trap - HUP
        %3$s
        } </dev/null
        END_%1$s
        echo "$!" >"$hf_dir/watchdog"
        )
        set +e
        (
        set -e
        %4$s
        )
        hf_made=$?
        [ -d "$hf_dir" ] || (
        %3$s
        ) >/dev/null 2>&1
        exit "$hf_made\""""
            .formatted(id, leaseSeconds, fault.undo(), fault.make(), DISMISS);
  }

  static String renew(String id) {
    return directory(id) + "[ ! -d \"$hf_dir\" ] || : >\"$hf_dir/alive\"";
  }

  /** Undoes a fault. Only if that succeeds does it dismiss the watchdog. */
  static String end(String id, Fault fault) {
    return directory(id)
        + """
        hf_note=
        (
        %1$s
        ) >/dev/null 2>&1 || hf_note='%3$s'
        kill -0 "$(cat "$hf_dir/watchdog" 2>/dev/null)" 2>/dev/null || hf_note='%4$s'
        [ -d "$hf_dir" ] || hf_note='%3$s'
        %2$s
        %5$s
        echo "$hf_note\""""
            .formatted(fault.intact(), fault.undo(), OVER, UNGUARDED, DISMISS);
  }

  private static String directory(String id) {
    return "hf_dir=${TMPDIR:-/tmp}/holdfast-chaos-" + id + "\n";
  }

  /** Prints what {@link ProcessTable} reads. */
  static String find(Service service) {
    return """
        hf_found=$( %s ) || :
        printf '%%s\\n' '%s' "$hf_found" "%s $$"
        cat /proc/[0-9]*/stat 2>/dev/null || :"""
        .formatted(evaluate(service.find()), FOUND, TABLE);
  }

  /** Fails unless the shell's user may signal the processes. */
  static String maySignal(String processes) {
    return signal("0", processes);
  }

  /** The stop command follows the signal, so that a supervisor does not restart the server. */
  static Fault kill(Service service, String processes) {
    String make = signal("KILL", processes) + "\n(\n" + command(service.stop()) + "\n) || :";
    return new Fault(make, isDown(service), start(service));
  }

  /** Without the stop command, which would end the server even if these are other processes. */
  static Fault killAlone(Service service, String processes) {
    return new Fault(signal("KILL", processes), isDown(service), start(service));
  }

  static Fault stop(Service service) {
    return new Fault(command(service.stop()), isDown(service), start(service));
  }

  static Fault pause(String processes) {
    String intact =
        "hf_all='%s'\ngrep -q ') T ' \"/proc/${hf_all%%%%:*}/stat\"".formatted(processes);
    return new Fault(signal("STOP", processes), intact, signal("CONT", processes));
  }

  /**
   * Signals only processes that still have the same start time, so never a reused id.
   *
   * @param processes words of the form {@code pid:start-time}
   */
  private static String signal(String name, String processes) {
    return """
        for hf_process in %s; do
          hf_pid=${hf_process%%:*}
          hf_stat=$(cat "/proc/$hf_pid/stat" 2>/dev/null) || continue
          set -- ${hf_stat##*) }
          [ "${20}" != "${hf_process#*:}" ] || kill -s %s "$hf_pid" || [ ! -d "/proc/$hf_pid" ]
        done"""
        .formatted(processes, name);
  }

  /**
   * Starts the server unless it runs. Waits for the command until the server appears, and at most a
   * second, because it may stay in the foreground, or wait for a quorum as {@code systemctl start
   * etcd} does.
   */
  static String start(Service service) {
    return """
        if
        %1$s
        then
          hf_out=$(mktemp)
          %2$s >"$hf_out" 2>&1 &
          for hf_try in 1 2 3 4 5 6 7 8 9 10; do
            kill -0 "$!" 2>/dev/null || break
            sleep 0.1 2>/dev/null || sleep 1
        %1$s || break
          done
          tail -n 20 "$hf_out"
          rm -f "$hf_out"
          kill -0 "$!" 2>/dev/null || wait "$!"
        fi"""
        .formatted(isDown(service), detached(service.start()));
  }

  private static String isDown(Service service) {
    return """
        hf_up=
        for hf_pid in $( %s 2>/dev/null ); do
          case $(cat "/proc/$hf_pid/stat" 2>/dev/null) in '' | *') Z '*) ;; *) hf_up=yes ;; esac
        done
        [ -z "$hf_up" ]"""
        .formatted(evaluate(service.find()));
  }

  /** Prints which of the processes listen on a port, and tells their command lines apart. */
  static String identify(List<Integer> ports, String processes) {
    return Listeners.owners(ports, processes) + "\n" + Listeners.commands(processes);
  }

  static Fault own(Commands commands) {
    return new Fault(command(commands.begin()), ":", command(commands.end()));
  }

  /** Runs a command of the user's. What it leaves in the background keeps no connection open. */
  static String command(String command) {
    return """
        hf_out=$(mktemp)
        hf_status=0
        %s >"$hf_out" 2>&1 || hf_status=$?
        tail -n 20 "$hf_out"
        rm -f "$hf_out"
        (exit "$hf_status")"""
        .formatted(detached(command));
  }

  static String logs(String command) {
    return evaluate(command) + " 2>&1 | tail -c " + LOG_BYTES_MAX;
  }

  /** The command is in no process's arguments, where {@code pgrep -f} would match it. */
  private static String evaluate(String command) {
    return "(set +e; eval " + ShellQuotes.quoted(command) + ")";
  }

  /** As {@link #evaluate}, in a session that outlives the connection. */
  private static String detached(String command) {
    return "hf_run="
        + ShellQuotes.quoted(command)
        + " $(command -v setsid) sh -c 'eval \"$hf_run\"'";
  }

  /** Drops packets in a chain of its own, so that no other rule is ever removed. */
  static Fault cut(PacketFilter filter, List<String> rules) {
    String jump = " INPUT -j " + filter.chain();
    return new Fault(
        fill(filter, rules) + "\n" + filter.program() + " -w -I" + jump,
        SBIN + filter.program() + " -w -C" + jump,
        SBIN
            + """
            hf_rules=$(%1$s -w -S)
            case $hf_rules in *'-j %2$s'*) %1$s -w -D%3$s ;; esac
            case $hf_rules in *'-N %2$s'*) %1$s -w -F %2$s; %1$s -w -X %2$s ;; esac"""
                .formatted(filter.program(), filter.chain(), jump));
  }

  /** Makes the rules of a cut in a chain that no packet enters. Prints the SSH session, if any. */
  static Fault rehearseCut(PacketFilter filter, List<String> rules) {
    String make = fill(filter, rules) + "\n" + SSH_CONNECTION;
    return new Fault(make, ":", cut(filter, rules).undo());
  }

  private static String fill(PacketFilter filter, List<String> rules) {
    return SBIN + filter.program() + " -w -N " + filter.chain() + "\n" + String.join("\n", rules);
  }

  static String dropped(PacketFilter filter) {
    return SBIN + filter.list();
  }
}
