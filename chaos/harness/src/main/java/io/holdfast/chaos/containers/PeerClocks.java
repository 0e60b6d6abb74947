package io.holdfast.chaos.containers;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.testcontainers.containers.ContainerLaunchException;

/**
 * Makes the wall clocks of a cluster movable by libfaketime, and finds out whether that works on
 * the service's own processes. The library reads its offset from a file, at most once a second.
 * Both lie on a volume that the holder shares, so the image needs no library, and the offset can be
 * changed while the peer is down. The monotonic clock and the machine's own clock never move.
 */
final class PeerClocks {
  /** The offset at which a check runs. The variable takes precedence over the file. */
  private static final int CHECK_SECONDS = 3_600;

  private static final String LIBRARY = "/skew/libfaketime.so";

  /**
   * Adds the library to the holders' image. Version 0.9.10 garbles the absolute deadlines of three
   * functions even on the monotonic clock, which breaks Python's {@code time.sleep}, for one. Under
   * other names they are not intercepted, so a deadline on the wall clock that a server passes to
   * one of them is off by the offset.
   */
  static final String IMAGE_LAYER =
      """
      RUN apt-get update && apt-get install -y --no-install-recommends libfaketime \\
       && rm -rf /var/lib/apt/lists/* \\
       && LC_ALL=C sed -e s/clock_nanosleep/Clock_nanosleep/g -e s/timer_settime/Timer_settime/g \\
            -e s/timerfd_settime/Timerfd_settime/g /usr/lib/*/faketime/libfaketime.so.1 \\
            >/opt/libfaketime.so
      """;

  /** Fills the shared volume; runs in the holder. */
  static final String INSTALL = "echo +0 >/skew/clock; cp /opt/libfaketime.so " + LIBRARY;

  private static final Map<String, String> VARIABLES =
      Map.of(
          "FAKETIME_TIMESTAMP_FILE", "/skew/clock",
          "FAKETIME_CACHE_DURATION", "1",
          "FAKETIME_DONT_FAKE_MONOTONIC", "1",
          "FAKETIME_FORCE_MONOTONIC_FIX", "0",
          "FAKETIME_DISABLE_SHM", "1",
          "NO_FAKE_STAT", "1");

  /** Prints each user and group that has a process. Root may not inspect those of others. */
  private static final String USERS =
      """
      for status in /proc/[0-9]*/status; do
        while read -r key id _; do
          case $key in Uid:) user=$id ;; Gid:) echo "$user:$id" ;; esac
        done <"$status"
      done 2>/dev/null; true""";

  /**
   * Prints a state and a name for each visible process that listens on a TCP port. A program that
   * looks up the kernel's clock function by name, as Go does, bypasses the C library.
   */
  private static final String SERVERS =
      """
      sockets=$(cat /proc/net/tcp* | while read -r _ _ _ state _ _ _ _ _ inode _; do
        [ "$state" != 0A ] || echo "socket:[$inode]"; done)
      [ -n "$sockets" ] && for process in /proc/[0-9]*; do
        ls -l "$process/fd" | grep -qF "$sockets" || continue
        grep -qF %s "$process/maps" && state=moves || state=unloaded
        grep -qE '__(vdso|kernel)_clock_gettime' "$process/exe"
        case $? in 0) state=bypasses ;; 1) ;; *) state=hidden ;; esac
        echo "$state $(cat "$process/comm")"
      done 2>/dev/null; true"""
          .formatted(LIBRARY);

  private static final Map<String, String> FLAWS =
      Map.of(
          "unloaded", "did not load it",
          "bypasses", "reads the clock without the C library, as Go programs do",
          "hidden", "cannot be inspected");

  /** A start under the library may take this long, plus some times as long as the first. */
  private static final Duration START_MIN = Duration.ofSeconds(30);

  private static final int START_FACTOR = 4;
  private static final Duration PLAIN_START_MAX = Duration.ofMinutes(10);
  private static final int CAUSE_CHARACTERS_MAX = 300;

  private final ContainerCluster cluster;
  private volatile boolean preloads;
  private volatile boolean isPrepared;
  private volatile Optional<String> immovableWhy = Optional.of("libfaketime was not loaded");

  PeerClocks(ContainerCluster cluster) {
    this.cluster = cluster;
  }

  /** The variables of a peer's next container, given the system's own. */
  Map<String, String> environment(Map<String, String> own) {
    Map<String, String> all = new HashMap<>(own);
    if (preloads) {
      all.putAll(VARIABLES);
      all.merge("LD_PRELOAD", LIBRARY, (theirs, ours) -> ours + ":" + theirs);
    }
    return all;
  }

  /** Loads the library from the first start, which saves a restart. */
  void preload() {
    preloads = true;
  }

  /** Why the clocks cannot be moved; empty if they can. */
  Optional<String> immovableWhy() {
    return immovableWhy;
  }

  /** The result for the report, if there was a check. */
  Optional<String> describe() {
    return isPrepared ? Optional.of(immovableWhy.orElse("yes")) : Optional.empty();
  }

  /**
   * Restarts the ready peers with the library and checks them. If that fails, it restarts them
   * without it. Further calls do nothing.
   */
  void prepare() throws IOException, InterruptedException {
    if (isPrepared) {
      return;
    }
    isPrepared = true;
    boolean restarts = !preloads;
    Optional<String> flaw = restarts ? restartWithLibrary() : Optional.empty();
    if (flaw.isEmpty()) {
      flaw = check();
    }
    immovableWhy = flaw.map(it -> "libfaketime does not work here: " + abbreviated(it));
    if (restarts && flaw.isPresent()) {
      preloads = false;
      cluster.replaceAll(PLAIN_START_MAX);
    }
  }

  private Optional<String> restartWithLibrary() throws InterruptedException {
    preloads = true;
    try {
      cluster.replaceAll(START_MIN.plus(cluster.startDuration().multipliedBy(START_FACTOR)));
      return Optional.empty();
    } catch (IOException | ContainerLaunchException e) {
      return Optional.of("with it, " + e.getMessage());
    }
  }

  private Optional<String> check() throws InterruptedException {
    try {
      for (int peer : cluster.peers()) {
        Optional<String> flaw = checkServers(cluster.containers(peer));
        if (flaw.isPresent()) {
          return flaw;
        }
      }
      String date = cluster.containers(1).inPeer(0, "env", checkOffset(), "date", "+%s");
      long moved = Long.parseLong(date) - System.currentTimeMillis() / 1_000;
      return Math.abs(moved - CHECK_SECONDS) > CHECK_SECONDS / 10
          ? Optional.of("a jump of " + CHECK_SECONDS + " s showed as " + moved + " s")
          : cluster.checkTimedWaits(checkOffset());
    } catch (IOException | NumberFormatException e) {
      return Optional.of("the check needs sh, grep and coreutils in the image: " + e.getMessage());
    }
  }

  private static String checkOffset() {
    return "FAKETIME=+" + CHECK_SECONDS;
  }

  private Optional<String> checkServers(PeerContainers peer)
      throws IOException, InterruptedException {
    List<String> servers = new ArrayList<>();
    for (String user : peer.inPeer(0, "sh", "-c", USERS).lines().distinct().toList()) {
      if (user.matches("\\d+:\\d+")) {
        String said = peer.exec(user, "sh", "-c", SERVERS).output();
        servers.addAll(said.lines().toList());
      }
    }
    return flaw(servers);
  }

  /** Judges the output of {@link #SERVERS}: there must be a server, and each must be movable. */
  private static Optional<String> flaw(List<String> servers) {
    for (String server : servers) {
      String[] words = server.split(" ", 2);
      if (FLAWS.containsKey(words[0])) {
        return Optional.of("the process " + words[words.length - 1] + " " + FLAWS.get(words[0]));
      }
    }
    return servers.stream().anyMatch(it -> it.startsWith("moves "))
        ? Optional.empty()
        : Optional.of("no process that listens on a port could be inspected");
  }

  private static String abbreviated(String cause) {
    String line = cause.strip().replaceAll("\\s+", " ");
    int half = CAUSE_CHARACTERS_MAX / 2;
    return line.length() <= CAUSE_CHARACTERS_MAX
        ? line
        : line.substring(0, half) + " ... " + line.substring(line.length() - half);
  }
}
