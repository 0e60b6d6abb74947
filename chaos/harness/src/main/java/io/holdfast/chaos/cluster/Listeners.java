package io.holdfast.chaos.cluster;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the process that serves a port, through /proc. Under a supervisor, that is the server.
 * Processes are named {@code pid:start-time}, which a later process with that id does not share.
 */
public final class Listeners {
  private static final String IDENTITY = "\\d{1,9}:\\d{1,18}";

  private Listeners() {}

  /**
   * A script that prints the user and the inode of each socket that listens on one of the ports.
   */
  public static String sockets(Collection<Integer> ports) {
    return sockets(ports, "/proc");
  }

  private static String sockets(Collection<Integer> ports, String directory) {
    String hex = ports.stream().distinct().map("%04X"::formatted).collect(Collectors.joining("|"));
    return """
        cat %1$s/net/tcp %1$s/net/tcp6 2>/dev/null | grep -E ':(%2$s) [0-9A-F:]+ 0A ' |
          while read -r _ _ _ _ _ _ _ hf_user _ hf_inode _; do echo "$hf_user $hf_inode"; done"""
        .formatted(directory, hex);
  }

  /**
   * A script that prints, as {@code socket:[INODE]}, each such socket that one of these processes
   * has in its own network namespace.
   */
  public static String held(Collection<Integer> ports, String identities) {
    return """
        for hf_process in %s; do
          hf_pid=${hf_process%%:*}
          hf_files=$(ls -l "/proc/$hf_pid/fd" 2>/dev/null) || :
          %s |
          while read -r _ hf_inode; do
            case $hf_files in *"socket:[$hf_inode]"*) echo "socket:[$hf_inode]" ;; esac
          done
        done"""
        .formatted(identities, sockets(ports, "/proc/$hf_pid"));
  }

  /**
   * A script that prints the processes that have such a socket.
   *
   * @param candidates shell words, each a process or its directory in /proc
   */
  public static String owners(Collection<Integer> ports, String candidates) {
    return """
        hf_sockets=$(%s |
          while read -r _ hf_inode; do echo "socket:[$hf_inode]"; done)
        [ -z "$hf_sockets" ] || for hf_process in %s; do
          hf_pid=${hf_process#/proc/}; hf_pid=${hf_pid%%:*}
          ls -l "/proc/$hf_pid/fd" 2>/dev/null | grep -qF "$hf_sockets" || continue
          hf_stat=$(cat "/proc/$hf_pid/stat" 2>/dev/null) || continue
          set -- ${hf_stat##*) }
          echo "$hf_pid:${20}"
        done"""
        .formatted(sockets(ports), candidates);
  }

  /**
   * A script that prints the protocol and local port of each TCP and UDP socket of these processes.
   */
  public static String localPorts(String identities) {
    return """
        for hf_process in %s; do
          hf_dir=/proc/${hf_process%%:*}
          hf_files=$(ls -l "$hf_dir/fd" 2>/dev/null) || :
          for hf_kind in tcp udp; do
            cat "$hf_dir/net/$hf_kind" "$hf_dir/net/${hf_kind}6" 2>/dev/null |
              while read -r _ hf_local _ _ _ _ _ _ _ hf_inode _; do
                case $hf_files in *"socket:[$hf_inode]"*) echo "$hf_kind ${hf_local##*:}" ;; esac
              done
          done
        done"""
        .formatted(identities);
  }

  /**
   * Whether the output of {@link #localPorts} has sockets, and all are TCP sockets on these ports.
   * A UDP socket can send to peers from any port.
   */
  public static boolean hasOnlyTcp(String output, List<Integer> ports) {
    List<String> sockets =
        output.lines().filter(it -> it.matches("(tcp|udp) [0-9A-F]{4}")).toList();
    return !sockets.isEmpty()
        && ports.stream().map("tcp %04X"::formatted).toList().containsAll(sockets);
  }

  /** A script that prints each of these processes with a checksum of its command line. */
  public static String commands(String identities) {
    return """
        for hf_process in %s; do
          { hf_sum=$(cksum <"/proc/${hf_process%%:*}/cmdline"); } 2>/dev/null || continue
          echo "$hf_process $hf_sum"
        done"""
        .formatted(identities);
  }

  /** The checksums in the output of {@link #commands}, by process. Empty commands are left out. */
  public static Map<String, String> checksums(String output) {
    return output
        .lines()
        .filter(line -> line.matches(IDENTITY + " \\d+\\s+[1-9]\\d*"))
        .map(line -> line.split(" ", 2))
        .collect(Collectors.toMap(it -> it[0], it -> it[1], (first, again) -> first));
  }

  /** The oldest process in the output of {@link #owners}. Younger ones are its workers. */
  public static Optional<String> oldest(String output) {
    return oldest(output.lines());
  }

  /** The oldest of these processes. */
  public static Optional<String> oldest(Stream<String> processes) {
    return processes
        .filter(line -> line.matches(IDENTITY))
        .min(Comparator.comparingLong(Listeners::startTime).thenComparingInt(Listeners::pid));
  }

  /** The id of a process. */
  public static int pid(String identity) {
    return Integer.parseInt(identity.substring(0, identity.indexOf(':')));
  }

  private static long startTime(String identity) {
    return Long.parseLong(identity.substring(identity.indexOf(':') + 1));
  }

  /** A script that prints {@code gone} or {@code runs}, with the shell's own commands only. */
  public static String state(String identity) {
    return """
        hf_stat=
        { read -r hf_stat </proc/%s/stat; } 2>/dev/null || :
        set -- ${hf_stat##*) }
        if [ "${20}" != %s ] || [ "$1${18}" = Z1 ]; then echo gone; else echo runs; fi"""
        .formatted(Integer.toString(pid(identity)), Long.toString(startTime(identity)));
  }
}
