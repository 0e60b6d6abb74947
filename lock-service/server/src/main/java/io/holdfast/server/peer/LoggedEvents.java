package io.holdfast.server.peer;

import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.ListedAddresses;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.driver.CatchUp;
import io.holdfast.raft.driver.ForwardingListener;
import io.holdfast.raft.driver.NodeListener;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the events of the node that matter to operators, and passes all events on. */
final class LoggedEvents extends ForwardingListener<CommandResult> {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.raft");

  /** A shorter gap is an ordinary scheduling delay. */
  private static final long STALL_LOGGED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** An ordinary change of leader is over sooner, and is no reason for a warning. */
  static final long GAP_LOGGED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final PeerId self;
  private long nowNanos;

  /** The loss of the leader, while it is not logged yet. */
  private @Nullable Gap gap;

  private record Gap(PeerId previousLeader, long term, long sinceNanos) {}

  private Optional<PeerId> knownLeader = Optional.empty();

  /** Before the first leader is known, the JVM still loads classes, and the loop is often late. */
  private boolean hasStarted;

  private final Set<PeerId> foreign = new TreeSet<>();

  /** What the configuration names, this peer included. */
  private final Set<PeerId> named;

  private Set<PeerId> comparedMembers = Set.of();
  private Set<PeerId> voters = Set.of();
  private final ListedAddresses addresses;
  private Optional<String> loggedAdvice = Optional.empty();

  /**
   * @param listed the peers of cluster.peers
   */
  LoggedEvents(
      PeerId self,
      Set<PeerId> listed,
      ListedAddresses addresses,
      NodeListener<CommandResult> next) {
    super(next);
    this.self = self;
    this.addresses = addresses;
    this.named = new TreeSet<>(listed);
    named.add(self);
  }

  @Override
  public void membersChanged(Configuration newest) {
    super.membersChanged(newest);
    for (PeerId peer : newest.staged()) {
      if (voters.contains(peer)) {
        LOG.warn(
            "{} has returned without its store, and votes again once it has caught up. Next step:"
                + " unless its disk was replaced, check its data.dir",
            peer);
      }
    }
    compareMembers(newest);
  }

  /**
   * An operator who edits cluster.peers to change the members must learn that this changes nothing,
   * and one who adds members that the list must name them.
   */
  void compareMembers(Configuration newest) {
    voters = newest.voters();
    Set<PeerId> members = newest.members().keySet();
    if (newest.founding() > 0 && !members.equals(named) && !members.equals(comparedMembers)) {
      comparedMembers = members;
      LOG.warn(
          "the members are {}, but this peer's cluster.peers lists {}. That setting"
              + " does not change membership. A peer that loses its disk asks the listed"
              + " peers whether the cluster exists, and bootstraps a new cluster if it is"
              + " the only one listed. Next step: {}",
          members,
          named,
          nextStep(named, newest));
    }
    Optional<String> advice = adviceOn(addresses, newest);
    if (!advice.equals(loggedAdvice)) {
      loggedAdvice = advice;
      advice.ifPresent(LOG::warn);
    }
  }

  /** What to do about the addresses in cluster.peers; empty if nothing. */
  static Optional<String> adviceOn(ListedAddresses addresses, Configuration newest) {
    Optional<String> difference = addresses.differenceFrom(newest);
    if (!addresses.overrideStored()) {
      return difference.map(
          it ->
              it
                  + ". Peers listen on their configured address but connect to the stored ones."
                  + " Next step: correct cluster.peers, or store the new addresses with 'holdfast"
                  + " member move'; if there is no leader, first restart every peer with"
                  + " cluster.override-addresses = true. A peer that was just moved needs none of this");
    }
    return Optional.of(
        difference
            .map(it -> it + ". Next step: store the new addresses with 'holdfast member move'")
            .orElse(
                "the stored addresses match cluster.peers. Next step: remove"
                    + " cluster.override-addresses and restart the peers one at a time"));
  }

  /** What to do about a list of peers that differs from the members. */
  static String nextStep(Set<PeerId> named, Configuration newest) {
    Set<PeerId> removed = new TreeSet<>(named);
    removed.retainAll(newest.retired());
    if (!removed.isEmpty()) {
      return "remove " + removed + " from the list; the IDs of removed peers are never reused";
    }
    Set<PeerId> others = new TreeSet<>(named);
    others.removeAll(newest.members().keySet());
    return others.isEmpty()
        ? "list all members there"
        : "add " + others + " with 'holdfast member add', or remove them from the list";
  }

  @Override
  public void roleChanged(Role role, long term, Optional<PeerId> leader) {
    super.roleChanged(role, term, leader);
    if (leader.isPresent() && !leader.equals(knownLeader)) {
      if (leader.get().equals(self)) {
        LOG.info("this peer leads term {}", term);
      } else {
        LOG.info("{} leads term {}", leader.get(), term);
      }
    } else if (leader.isEmpty() && knownLeader.isPresent()) {
      gap = new Gap(knownLeader.get(), term, nowNanos);
    }
    if (leader.isPresent()) {
      gap = null;
    }
    knownLeader = leader;
    hasStarted |= leader.isPresent();
  }

  /** Before each turn of the loop. */
  void turn(long turnNanos) {
    nowNanos = turnNanos;
    if (gap != null && nowNanos - gap.sinceNanos() >= GAP_LOGGED_NANOS) {
      LOG.warn(
          "no leader is known in term {}; the previous leader was {}",
          gap.term(),
          gap.previousLeader());
      gap = null;
    }
  }

  @Override
  public void restored(EntryId snapshotLast) {
    super.restored(snapshotLast);
    LOG.info("the state was replaced by a snapshot up to {}", snapshotLast);
  }

  @Override
  public void degraded(String reason) {
    super.degraded(reason);
    LOG.error(
        "{}. This peer has stopped participating until it is restarted; its files"
            + " are unchanged",
        reason);
  }

  @Override
  public void waiting(String why) {
    super.waiting(why);
    LOG.warn("this peer is not participating: {}", why);
  }

  @Override
  public void rolledBack(long attested) {
    super.rolledBack(attested);
    LOG.error(
        "the data directory has been rolled back: this peer previously held the"
            + " log up to {}. A machine snapshot, a copy or an earlier data.dir is in use. The peer will"
            + " vote again once the leader has brought it up to date. Next step: never"
            + " restore a single peer's disk; start it with an empty data directory",
        attested);
  }

  @Override
  public void gaveUpStore() {
    super.gaveUpStore();
    LOG.error(
        "this process is a copy of {}, and has given up its store identity, so its votes do not"
            + " count. Next step: stop it permanently, or, if the peer has moved"
            + " here, run 'holdfast member move'; it then rejoins as a new store",
        self);
  }

  @Override
  public void catchingUp(CatchUp progress) {
    super.catchingUp(progress);
    long seconds = progress.elapsedNanos() / 1_000_000_000;
    if (progress.done()) {
      LOG.info("{} has caught up after {} s", progress.peer(), seconds);
    } else {
      LOG.info(
          "{} has been catching up for {} s: {} left",
          progress.peer(),
          seconds,
          progress.snapshotBytesLeft() > 0
              ? progress.snapshotBytesLeft() + " bytes of a snapshot"
              : progress.entriesLeft() + " entries");
    }
  }

  @Override
  public void foreignCluster(PeerId from) {
    super.foreignCluster(from);
    if (foreign.add(from)) {
      LOG.error(
          "{} belongs to a separately bootstrapped cluster and is ignored. Next"
              + " step: find out which cluster has the data, and start the other's peers"
              + " with empty data directories",
          from);
    }
  }

  @Override
  public void stalled(long gapNanos) {
    super.stalled(gapNanos);
    if (gapNanos >= STALL_LOGGED_NANOS && hasStarted) {
      LOG.warn("the event loop stalled for {} ms", TimeUnit.NANOSECONDS.toMillis(gapNanos));
    }
  }
}
