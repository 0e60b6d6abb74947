package io.holdfast.chaos.sim.plan;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * The kinds of faults, by the names that {@code --faults} takes.
 *
 * <p>If the seed chooses, these faults appear only in a share of the runs: {@code credentials} and
 * {@code bad-link} in 20%; {@code sigterm}, {@code long-turns}, {@code client-close}, {@code
 * client-suspend} and {@code corner-cases} in 10%; {@code full-disk} and {@code restore} in 8%;
 * {@code healing} in 7%; {@code long-life} in 5%; {@code large-state} and {@code long-outage} in
 * about 2%; {@code full-segment} in 1%.
 */
public enum Fault {
  /** One or several peers end as by kill -9 and start again. */
  KILL,
  /** One peer is cut off, or the peers fall into halves, a bridge or a ring. */
  PARTITION,
  /** Messages pass in one direction only. */
  ONEWAY,
  /** Messages of some links are held back, then come all at once. */
  CLOG,
  /** Messages between peers are lost. */
  LOSS,
  /** Messages between peers arrive twice. */
  DUPLICATE,
  /** Messages between peers overtake each other, some by seconds. */
  REORDER,
  /** A process is paused. */
  PAUSE,
  /** A disk answers late, for a while. */
  DISK_HANG,
  /** A write fails, and the peer must stop taking part. */
  DISK_ERROR,
  /** Bits of a stopped peer's files change. */
  BIT_FLIP,
  /** Clocks of peers and clients run too fast or too slow. */
  CLOCK_RATE,
  /** A clock jumps ahead. */
  CLOCK,
  /** A client's process is paused. */
  CLIENT_PAUSE,
  /** A client's process ends; another takes its place. */
  CLIENT_CRASH,
  /** Connections of clients break, or clients cannot reach a peer. */
  CLIENT_CUT,
  /** An administrator takes a lock from its holder, or ends a session. */
  REVOKE,
  /** A client is cut off or paused at its grant, or waits at a follower that applies nothing. */
  HIDDEN_GRANT,
  /** An attempt at a request is delayed, and its retry overtakes it. */
  LATE_REQUEST,
  /** Leadership changes, or fails to, again and again, for longer than timed holds last. */
  ELECTIONS,
  /** Leadership is handed over. */
  TRANSFER,
  /** Members are added, promoted, demoted and removed. */
  MEMBERSHIP,
  /** A peer comes back with an empty disk, and the others need what it had acknowledged. */
  LOST_STORE,
  /** A peer comes back with a copy of its disk that was taken earlier. */
  OLD_DISK,
  /** Peers are started again with another list of members in their configuration. */
  EDITED_PEERS,
  /** Peers that were never added start as if they founded the cluster. */
  MISSING_JOIN,
  /** Disks are slow for the whole run. */
  SLOW_DISK,
  /** The directory of one peer is copied over that of another. */
  COPIED_DIRECTORY,
  /** A second process is started on the directory of a peer that runs. */
  TWO_PROCESSES,
  /** A backup is restored on one peer, while the others go on. */
  RESTORED_BACKUP,
  /**
   * The peers run the last release, often on an old level's data, and are upgraded and taken back.
   */
  FORMER_VERSION,
  /** Disks often have no room for a snapshot, until the faults end. */
  TIGHT_DISK,
  /** A file of a killed peer has a zeroed or stale sector, is cut, or is missing. */
  DAMAGED_FILE,
  /** One disk is full until the faults end, while a client waits for a lock at its peer. */
  FULL_DISK,
  /** One peer is down, cut off, without its disk or without entries for most of a long run. */
  LONG_OUTAGE,
  /** More than 1,000 sessions hold locks, and a snapshot has several chunks of production size. */
  LARGE_STATE,
  /** A backup is taken, and after the run one to three clusters replace each other. */
  RESTORE,
  /** A founder is struck at one step of the bootstrap. */
  BOOTSTRAP,
  /** The cluster is begun with {@code --found}, and one founder starts late or never. */
  FOUND,
  /** A peer is struck while it writes, sends or installs a snapshot. */
  AT_SNAPSHOT,
  /** A peer loses its store just after it voted or acknowledged entries. */
  LOST_PROMISE,
  /** A leader is cut off, and comes back at the moment when its successor takes over. */
  DEPOSED_LEADER,
  /** A peer is stopped as by SIGTERM, and starts again. */
  SIGTERM,
  /** A client is closed with all its holds and waits; another takes its place. */
  CLIENT_CLOSE,
  /** A client's machine sleeps: its monotonic clock stops, and its wall clock does not. */
  CLIENT_SUSPEND,
  /** Turns of the event loops end before their work is done, as on an overloaded machine. */
  LONG_TURNS,
  /** A second request generator runs at a high rate, with crowds of holders. */
  CORNER_CASES,
  /** One disk gets so many large records that a segment of production size fills up. */
  FULL_SEGMENT,
  /** Members get other addresses, one by one or all at once, and a step of that is struck. */
  MOVE,
  /** Files of one, two or all peers with {@code data.heal} are damaged. */
  HEALING,
  /** The run lasts minutes, with few clients and long times, and restarted peers take the lead. */
  LONG_LIFE,
  /** Peers refuse a client's token, or its principal loses the permission to read. */
  CREDENTIALS,
  /** A client's link is slow or misses a peer, also in the liveness phase. */
  BAD_LINK;

  /** Faults that are drawn last, each with its own share. They come beside the others. */
  public static final Set<Fault> RARE =
      EnumSet.of(
          SIGTERM,
          CLIENT_CLOSE,
          CLIENT_SUSPEND,
          LONG_TURNS,
          CORNER_CASES,
          FULL_SEGMENT,
          MOVE,
          LONG_LIFE,
          CREDENTIALS,
          BAD_LINK);

  /** Faults that happen once in a run. */
  public static final Set<Fault> ONCE =
      EnumSet.of(LARGE_STATE, RESTORE, BOOTSTRAP, FOUND, CORNER_CASES);

  /** Faults that wait for an event of Raft. They come beside the others, at their own rate. */
  public static final Set<Fault> AT_EVENTS = EnumSet.of(AT_SNAPSHOT, LOST_PROMISE, DEPOSED_LEADER);

  /** Faults that cost much time. They are drawn separately, each with its own share. */
  static final Set<Fault> COSTLY = EnumSet.of(DAMAGED_FILE, FULL_DISK, LONG_OUTAGE, HEALING);

  /** What would cost too much, or hide the timers, in a run of minutes. */
  static final Set<Fault> NOT_IN_LONG_LIVES =
      EnumSet.of(FULL_DISK, LONG_OUTAGE, LARGE_STATE, RESTORE, CORNER_CASES, FULL_SEGMENT);

  /** Faults that would add to the one or two of a quiet run, or last through its quiet periods. */
  static final Set<Fault> NOT_IN_QUIET_RUNS =
      EnumSet.of(LOSS, REORDER, SLOW_DISK, TIGHT_DISK, BOOTSTRAP, FOUND);

  /** Faults that operators cause. They are drawn separately, because each is rare. */
  static final Set<Fault> OF_OPERATORS =
      EnumSet.of(
          LOST_STORE,
          OLD_DISK,
          EDITED_PEERS,
          MISSING_JOIN,
          SLOW_DISK,
          COPIED_DIRECTORY,
          TWO_PROCESSES,
          RESTORED_BACKUP,
          FORMER_VERSION,
          TIGHT_DISK);

  /** Faults aimed at holds and requests. They come beside the others, at their own rate. */
  public static final Set<Fault> OF_HOLDS =
      EnumSet.of(REVOKE, HIDDEN_GRANT, LATE_REQUEST, ELECTIONS);

  /** What only the real storage can notice. */
  static final Set<Fault> OF_VOLUMES =
      EnumSet.of(COPIED_DIRECTORY, TWO_PROCESSES, DAMAGED_FILE, FULL_SEGMENT, HEALING);

  /** The name in options and traces: lower case, words joined by hyphens. */
  public String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
