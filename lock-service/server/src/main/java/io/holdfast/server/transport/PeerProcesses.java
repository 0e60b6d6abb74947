package io.holdfast.server.transport;

import com.google.common.net.InetAddresses;
import io.holdfast.raft.Member;
import io.holdfast.server.transport.TransportMetrics.Duplicate;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Distinguishes one peer that restarts from two processes with its identity, such as a cloned
 * machine. Any thread.
 *
 * <p>A new epoch proves nothing, and neither does a former one that returns once: the last frames
 * of a process may arrive after the first ones of its successor. Only epochs that keep returning
 * belong to processes that run at the same time. Greetings count as well as frames, because one
 * follower sends no frames to another.
 *
 * <p>The process that then greets at the member's stored address is kept, and the others are
 * ignored until that address leads to them. The source of a frame cannot decide this, because NAT
 * changes it. What is ignored is an epoch and never a host, to which the member may move later.
 *
 * <p>A restart of this peer forgets all that, so {@link CopyNotices} passes it on to the copy.
 */
final class PeerProcesses {
  /** In how many checks an epoch must return. */
  static final int RETURNS_MIN = 3;

  /** The bound on ignored processes, and that on the others, so that restarts evict no copy. */
  static final int REMEMBERED_MAX = 8;

  private static final long NONE = 0;

  /** Who has sent a frame. */
  enum Sender {
    KNOWN,
    NEW,
    IGNORED
  }

  /** One process is ignored in favour of another; both as in {@link #idOf}. */
  record Verdict(long ignored, long kept, long keptStore) {}

  private static final class Seen {
    private final long id;
    private InetAddress host;
    private boolean hasSent;
    private boolean ignored;
    private int returns;
    private long returnedInCheck = -1;
    private long sighting;

    Seen(long id, InetAddress host) {
      this.id = id;
      this.host = host;
    }

    boolean keepsReturning() {
      return returns >= RETURNS_MIN;
    }
  }

  private final Supplier<Set<InetAddress>> storedHosts;
  private final int quietChecksMax;
  private final List<Seen> seen = new ArrayList<>();

  /** The process that greeted last at each host of the stored address. */
  private final Map<InetAddress, Long> greeters = new HashMap<>();

  /** The process that greeted last at any of these hosts, and its store at that time. */
  private long kept = NONE;

  private long keptStore = Member.UNKNOWN_STORE;
  private long latest = NONE;
  private long checks;
  private long sightings;

  /** The latest process, once it has sent a frame. Its further frames need no monitor. */
  private volatile long steady = NONE;

  /**
   * @param storedHosts what the member's name resolves to
   */
  PeerProcesses(Supplier<Set<InetAddress>> storedHosts, LinkTiming timing) {
    this.storedHosts = storedHosts;
    this.quietChecksMax = 10 * timing.silenceChecks();
  }

  /** Frames of the first format carry only the lower half of an epoch, and greetings 1 for 0. */
  static long idOf(long epoch) {
    return Math.max(1, epoch & 0xFFFF_FFFFL);
  }

  /** Whether {@link #sent} can be skipped, because it would change nothing. */
  boolean isSteady(long epoch) {
    return idOf(epoch) == steady;
  }

  synchronized Sender sent(long epoch, InetAddress from) {
    Seen process = find(epoch, from);
    if (!greeters.containsValue(process.id)) {
      process.host = from;
    }
    sight(process);
    if (process.ignored) {
      return Sender.IGNORED;
    }
    steady = process.id;
    boolean hadSent = process.hasSent;
    process.hasSent = true;
    return hadSent ? Sender.KNOWN : Sender.NEW;
  }

  /** A process has answered a ping at this host. Returns false if it is ignored. */
  synchronized boolean greeted(long epoch, long store, InetAddress at) {
    Seen process = find(epoch, at);
    process.host = at;
    Set<InetAddress> stored = storedHosts.get();
    greeters.keySet().retainAll(stored);
    if (stored.contains(at)) {
      greeters.put(at, process.id);
      kept = process.id;
      keptStore = store;
      pardon(process);
    }
    sight(process);
    // Only a greeting decides: delayed frames of a dead process must not exclude its successor.
    if (stored.contains(at) && process.keepsReturning()) {
      for (Seen other : seen) {
        other.ignored |= other.keepsReturning() && !mayBeAt(stored, other);
      }
    }
    return !process.ignored;
  }

  /** A name can have several hosts, of which a link dials one. */
  private boolean mayBeAt(Set<InetAddress> stored, Seen process) {
    return stored.contains(process.host)
        && greeters.getOrDefault(process.host, process.id) == process.id;
  }

  private static void pardon(Seen process) {
    if (process.ignored) {
      process.ignored = false;
      process.returns = 0;
    }
  }

  private Seen find(long epoch, InetAddress host) {
    long id = idOf(epoch);
    for (Seen process : seen) {
      if (process.id == id) {
        return process;
      }
    }
    evictOldest(true);
    evictOldest(false);
    Seen fresh = new Seen(id, host);
    seen.add(fresh);
    return fresh;
  }

  private void evictOldest(boolean ignored) {
    seen.stream()
        .filter(process -> process.ignored == ignored)
        .sorted(Comparator.comparingLong(process -> -process.sighting))
        .skip(REMEMBERED_MAX)
        .toList()
        .forEach(seen::remove);
  }

  private void sight(Seen process) {
    if (process.id == latest) {
      return;
    }
    if (process.sighting > 0 && process.returnedInCheck != checks) {
      process.returnedInCheck = checks;
      process.returns = Math.min(process.returns + 1, RETURNS_MIN);
    }
    process.sighting = ++sightings;
    if (!process.ignored) {
      latest = process.id;
      steady = NONE;
    }
  }

  synchronized boolean ignores(long epoch) {
    return epoch != 0 && seen.stream().anyMatch(it -> it.ignored && it.id == idOf(epoch));
  }

  /** Whether this process was the last to greet at the stored address. */
  synchronized boolean isKept(long epoch) {
    return idOf(epoch) == kept;
  }

  synchronized List<Verdict> verdicts() {
    return seen.stream()
        .filter(process -> process.ignored)
        .map(process -> new Verdict(process.id, kept, keptStore))
        .toList();
  }

  /** Counts one check. Time is counted in checks, so a pause of this process proves nothing. */
  synchronized void check() {
    checks++;
    Set<InetAddress> stored = storedHosts.get();
    for (Seen process : seen) {
      if (checks - process.returnedInCheck > quietChecksMax) {
        process.returns = 0;
      }
      if (mayBeAt(stored, process)) {
        pardon(process);
      }
    }
  }

  /**
   * Empty unless two processes keep returning, or one that is ignored.
   *
   * @param storedAddress names the process that is kept, even while it is down
   */
  synchronized Optional<Duplicate> duplicate(String storedAddress) {
    List<Seen> running = seen.stream().filter(Seen::keepsReturning).toList();
    List<Seen> copies = running.stream().filter(process -> process.ignored).toList();
    if (!copies.isEmpty()) {
      return Optional.of(new Duplicate(storedAddress, hostsOf(copies), true));
    }
    return running.size() < 2
        ? Optional.empty()
        : Optional.of(
            new Duplicate(
                hostsOf(running.subList(0, 1)),
                hostsOf(running.subList(1, running.size())),
                false));
  }

  private static String hostsOf(List<Seen> processes) {
    return String.join(
        ", ",
        processes.stream().map(it -> InetAddresses.toAddrString(it.host)).distinct().toList());
  }
}
