package io.holdfast.raft.sim;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.EntryType;
import io.holdfast.raft.HardState;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.membership.ConfigurationHistory.Placed;
import io.holdfast.raft.message.MatchResult.Matched;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.AppendEntriesReply;
import io.holdfast.raft.message.Message.InstallSnapshotReply;
import io.holdfast.raft.message.Message.VoteReply;
import io.holdfast.raft.message.Message.VoteRequest;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The consensus layer's invariants, by the numbers of the scenario list, checked after every turn
 * of a peer and for every message that leaves one. This class counts majorities itself, so that a
 * wrong count in the code under test cannot hide.
 */
public final class RaftInvariants implements SimPeer.Watcher, PeerNetwork.Watcher {
  private final SimWorld world;
  private final TimingRules timing;
  private final ConfigurationRules configurations;
  private final Map<PeerId, SimPeer> peers = new TreeMap<>();
  private final Map<Long, PeerId> leaders = new HashMap<>();
  private final Map<Vote, PeerId> votes = new HashMap<>();
  private final Map<EntryId, Written> written = new HashMap<>();
  private final Map<PeerId, Seen> seen = new TreeMap<>();
  private final Map<PeerId, List<DiskImage>> lost = new TreeMap<>();

  /** Term of each committed entry, by index. */
  private long[] committedTerms = new long[1_024];

  /** The lowest term in which an entry was known to be committed, by index. */
  private long[] knownInTerms = new long[1_024];

  private long committed;

  /** The index after which the log begins: 0, or that of a restored backup. */
  private long base;

  /**
   * A vote binds the store that gave it. Candidates ignore votes of stores that the configuration
   * does not name.
   */
  private record Vote(PeerId voter, long store, long term) {}

  private record Written(Entry entry, long previousTerm) {}

  /** The state of a peer after its last turn in this life. */
  private static final class Seen {
    private long term;
    private long commit;
    private EntryId last = EntryId.NONE;
    private boolean led;
  }

  public RaftInvariants(SimWorld world, TimingRules timing) {
    this.world = world;
    this.timing = timing;
    this.configurations = new ConfigurationRules(world);
  }

  /** The configuration before the first entry. */
  public void founded(Configuration founding) {
    configurations.founded(founding);
  }

  /** The cluster begins with a restored backup that ends at this entry. */
  public void restoredAt(EntryId last) {
    base = last.index();
    committed = base;
    committedTerms[0] = last.term();
  }

  private int slot(long index) {
    return Math.toIntExact(index - base);
  }

  /** Whether the cluster has committed an entry of its own. */
  public boolean hasBegun() {
    return committed > base;
  }

  /** Whether a disk has a backup that was restored beside this cluster, at a far higher index. */
  public boolean isForeign(DiskImage image) {
    return image.snapshotIndex() - base > Integer.MAX_VALUE;
  }

  public ConfigurationRules configurations() {
    return configurations;
  }

  public void add(SimPeer peer) {
    peers.put(peer.id(), peer);
  }

  public long committed() {
    return committed;
  }

  /** Whether this very entry is known to be committed. */
  public boolean isCommitted(EntryId id) {
    return id.index() <= committed && committedTerms[slot(id.index())] == id.term();
  }

  /** The leader of a term, if it had one. */
  public Optional<PeerId> leader(long term) {
    return Optional.ofNullable(leaders.get(term));
  }

  @Override
  public void storeLost(SimPeer peer, DiskImage image) {
    world.coverage().mark("disk: store lost");
    if (!isForeign(image)) {
      lost.computeIfAbsent(peer.id(), none -> new ArrayList<>()).add(image);
    }
  }

  /** Whether an entry is durable at a peer, or was until the peer lost its store. */
  private boolean holds(SimPeer peer, EntryId id) {
    return (peer.image().holds(id) && !isForeign(peer.image()))
        || (!lost.isEmpty()
            && lost.getOrDefault(peer.id(), List.of()).stream().anyMatch(it -> it.holds(id)));
  }

  private SimPeer peer(PeerId id) {
    SimPeer found = peers.get(id);
    if (found == null) {
      throw new IllegalStateException("there is no peer " + id);
    }
    return found;
  }

  private void violate(SimPeer peer, String check, String what) {
    world.violate(check, peer.id() + " " + what);
  }

  @Override
  public void started(SimPeer peer) {
    timing.started(peer);
    configurations.started(peer);
    RaftCore core = peer.core();
    Seen fresh = new Seen();
    fresh.term = core.currentTerm();
    fresh.commit = core.commitIndex();
    fresh.last = core.lastEntry();
    seen.put(peer.id(), fresh);
    if (peer.image().hardState().currentTerm() > fresh.term) {
      violate(peer, "I3", "starts in term " + fresh.term + ", behind its disk");
    }
    if (core.firstEntryPosition().index() > peer.image().snapshotIndex()) {
      violate(peer, "I14", "has a log that begins behind its newest snapshot");
    }
  }

  @Override
  public void roleChanged(SimPeer peer, Role role, long term, Optional<PeerId> leader) {
    if (role == Role.LEADER && !leader.equals(Optional.of(peer.id()))) {
      violate(peer, "I1", "leads term " + term + " and names " + leader);
    }
    leader.ifPresent(named -> noteLeader(peer, term, named));
  }

  private void noteLeader(SimPeer peer, long term, PeerId leader) {
    PeerId known = leaders.putIfAbsent(term, leader);
    if (known != null && !known.equals(leader)) {
      violate(peer, "I1", "sees " + leader + " lead term " + term + ", which " + known + " leads");
    }
  }

  @Override
  public void turned(SimPeer peer) {
    RaftCore core = peer.core();
    Seen before = seen.get(peer.id());
    if (before == null) {
      return;
    }
    long term = core.currentTerm();
    if (term < before.term) {
      violate(peer, "I3", "went from term " + before.term + " back to " + term);
    }
    long commit = core.commitIndex();
    EntryId last = core.lastEntry();
    if (commit < before.commit || commit > last.index() || commit < core.appliedIndex()) {
      violate(peer, "I8", "has commit index " + commit + " after " + before.commit);
    }
    boolean leads = core.role() == Role.LEADER;
    boolean ledBefore = before.led && before.term == term;
    if (leads && ledBefore && !keeps(core, before.last)) {
      violate(peer, "I4", "overwrote " + before.last + " while it led term " + term);
    }
    if (leads && !ledBefore) {
      world.coverage().mark("election: won");
      noteLeader(peer, term, peer.id());
      checkCompleteness(peer);
    }
    if (commit > before.commit) {
      checkCommit(peer, before);
    }
    checkDurableMark(peer);
    configurations.turned(peer);
    if (leads) {
      checkTrackers(peer);
    }
    before.term = term;
    before.commit = commit;
    before.last = last;
    before.led = leads;
    timing.turned(peer);
  }

  @Override
  public void progressed(PeerId self, PeerId peer) {
    timing.progressed(self, peer);
  }

  @Override
  public void arrived(PeerId from, PeerId to, Message message) {
    timing.arrived(from, to, message);
  }

  /** Every entry that a peer counts as durable, or applies, is on its disk. */
  private void checkDurableMark(SimPeer peer) {
    long index = peer.core().durableIndex();
    long term = peer.core().termAt(index);
    boolean isEntry = index > peer.core().firstEntryPosition().index();
    if (isEntry && !peer.image().holds(new EntryId(term, index))) {
      violate(peer, "I12", "wrongly considers its own " + term + "/" + index + " durable");
    }
  }

  private static boolean keeps(RaftCore core, EntryId id) {
    return core.firstEntryPosition().index() > id.index() || core.termAt(id.index()) == id.term();
  }

  private void checkCompleteness(SimPeer peer) {
    RaftCore core = peer.core();
    for (long index = core.firstEntryPosition().index() + 1; index <= committed; index++) {
      // A peer may win a campaign of an earlier term late, after a later term has committed
      // entries.
      if (knownInTerms[slot(index)] < core.currentTerm()
          && core.termAt(index) != committedTerms[slot(index)]) {
        violate(
            peer,
            "I6",
            "leads term %d without the committed entry %d/%d"
                .formatted(core.currentTerm(), committedTerms[slot(index)], index));
        return;
      }
    }
  }

  private void checkCommit(SimPeer peer, Seen before) {
    RaftCore core = peer.core();
    long from = before.commit;
    long to = core.commitIndex();
    if (core.role() == Role.LEADER) {
      EntryId newest = new EntryId(Math.max(0, core.termAt(to)), to);
      if (newest.term() != core.currentTerm()) {
        violate(peer, "I10", "committed " + newest + " by counting in " + core.currentTerm());
      }
      if (!isDurableOnQuorum(core, newest, before.last.index())) {
        violate(
            peer,
            "I9",
            "committed %s, which is not durable on a majority of %s, but on %s"
                .formatted(newest, ConfigurationRules.text(core.configuration()), holders(newest)));
      }
    }
    for (long index = Math.max(from, core.firstEntryPosition().index()) + 1; index <= to; index++) {
      noteCommitted(peer, index, core.termAt(index));
    }
  }

  private void noteCommitted(SimPeer peer, long index, long term) {
    if (slot(index) >= committedTerms.length) {
      committedTerms = Arrays.copyOf(committedTerms, 2 * committedTerms.length);
      knownInTerms = Arrays.copyOf(knownInTerms, committedTerms.length);
    }
    long known = committedTerms[slot(index)];
    long inTerm = peer.core().currentTerm();
    if (known == 0 || inTerm < knownInTerms[slot(index)]) {
      knownInTerms[slot(index)] = inTerm;
    }
    if (known == 0) {
      committedTerms[slot(index)] = term;
      committed = Math.max(committed, index);
      configurations.committed(new EntryId(term, index));
    } else if (known != term) {
      violate(
          peer,
          "I7",
          "committed %d/%d where %d/%d is committed".formatted(term, index, known, index));
    }
  }

  /**
   * Uses the configuration in force at the beginning of the turn, or one that was appended in it.
   * But the end of a joint configuration counts only if the joint one was committed by its own
   * rules.
   */
  private boolean isDurableOnQuorum(RaftCore core, EntryId id, long lastBefore) {
    Placed before = core.configurationAt(lastBefore);
    return isDurableOnQuorum(before.configuration(), id)
        || (isDurableOnQuorum(core.configuration(), id)
            && (!before.configuration().isJoint()
                || isDurableOnQuorum(before.configuration(), before.entry())));
  }

  private boolean isDurableOnQuorum(Configuration configuration, EntryId id) {
    return isMajority(configuration.voters(), id)
        && (!configuration.isJoint() || isMajority(configuration.outgoingVoters(), id));
  }

  private List<PeerId> holders(EntryId id) {
    return peers.values().stream().filter(peer -> holds(peer, id)).map(SimPeer::id).toList();
  }

  private boolean isMajority(SortedSet<PeerId> voters, EntryId id) {
    int holding = 0;
    for (PeerId voter : voters) {
      if (peers.containsKey(voter) && holds(peer(voter), id)) {
        holding++;
      }
    }
    return 2 * holding > voters.size();
  }

  /** The durable term of a peer, or that of the named store if it is lost and was ahead. */
  private long termOf(SimPeer peer, long store) {
    long term = peer.image().hardState().currentTerm();
    for (DiskImage image : lost.getOrDefault(peer.id(), List.of())) {
      if (image.hardState().store() == store) {
        term = Math.max(term, image.hardState().currentTerm());
      }
    }
    return term;
  }

  private void checkTrackers(SimPeer peer) {
    RaftCore core = peer.core();
    for (PeerTracker tracker : core.trackers()) {
      long match = tracker.matchIndex();
      if (match >= tracker.nextIndex()) {
        violate(peer, "I11", "has match " + match + " and next " + tracker.nextIndex());
      }
      SimPeer follower = peers.get(tracker.peer());
      if (follower == null) {
        continue; // added, and never started
      }
      // A leader that was deposed and does not know it yet may remember entries that were replaced
      // since.
      boolean follows = termOf(follower, tracker.store()) <= core.currentTerm();
      long term = core.termAt(match);
      if (follows && match > 0 && term > 0 && !holds(follower, new EntryId(term, match))) {
        violate(
            peer,
            "I11",
            "assumes that %s holds %d/%d, which is not durable there"
                .formatted(tracker.peer(), term, match));
      }
    }
  }

  @Override
  public void persisting(SimPeer peer, LogStorage.Batch batch) {
    if (batch.truncateFrom() > 0) {
      world.coverage().mark("log: conflicting tail truncated");
    }
    if (batch.head() != null) {
      world.coverage().mark("log: compacted");
    }
    if (batch.entries().isEmpty()) {
      return;
    }
    batch.entries().forEach(this::forgetFailedFounding);
    configurations.persisting(peer, batch);
    Entry first = batch.entries().get(0);
    long previousTerm = first.index() == 1 ? 0 : peer.core().termAt(first.index() - 1);
    for (Entry entry : batch.entries()) {
      Written known = written.get(entry.id());
      if (known == null) {
        written.put(entry.id(), new Written(entry, previousTerm));
      } else if (!sameEntry(known, entry, previousTerm)) {
        violate(
            peer,
            "I5",
            "stores " + entry + ", which differs from another peer's entry at that position");
      }
      previousTerm = entry.term();
    }
  }

  /**
   * A founder whose disk failed may found the cluster again, in the same term and with another
   * identity. But then nothing of the first founding may remain on a disk or in a message.
   */
  private void forgetFailedFounding(Entry entry) {
    Written known = written.get(entry.id());
    if (known != null
        && entry.type() == EntryType.CONFIGURATION
        && known.entry().type() == EntryType.CONFIGURATION
        && Configuration.decode(entry.payload()).founding()
            != Configuration.decode(known.entry().payload()).founding()
        && peers.values().stream().noneMatch(peer -> holds(peer, entry.id()))) {
      world.coverage().mark("founding: repeated after a failed disk");
      written.remove(entry.id());
      configurations.forget(entry.id());
    }
  }

  /** If the log begins here, the previous term is unknown and proves nothing. */
  private static boolean sameEntry(Written known, Entry entry, long previousTerm) {
    boolean samePast =
        previousTerm < 0 || known.previousTerm() < 0 || previousTerm == known.previousTerm();
    return samePast && known.entry().equals(entry);
  }

  @Override
  public void applied(SimPeer peer, EntryId id) {
    RaftCore core = peer.core();
    if (id.index() > core.durableIndex() || id.index() > core.commitIndex()) {
      violate(peer, "I8", "applied " + id + " before it was committed and durable");
    }
    noteCommitted(peer, id.index(), id.term());
  }

  /** The content of an entry, if it was ever stored. */
  public byte @Nullable [] payload(EntryId id) {
    Written entry = written.get(id);
    return entry == null ? null : entry.entry().payload();
  }

  @Override
  public void restored(SimPeer peer, EntryId last) {
    world.coverage().mark("snapshot: restored");
  }

  @Override
  public void leaving(PeerId from, PeerId to, Message message) {
    SimPeer sender = peer(from);
    if (message instanceof VoteReply reply && reply.granted()) {
      noteVote(sender, reply.term(), to);
      timing.voteLeaves(from);
    } else if (message instanceof VoteRequest request) {
      noteVote(sender, request.term(), from);
      if (request.leadershipTransfer()) {
        world.coverage().mark("transfer: campaign on the leader's request");
      }
    } else if (message instanceof AppendEntriesReply reply) {
      if (reply.result() instanceof Matched matched) {
        checkAttested(sender, reply.term(), matched.matchIndex());
      } else {
        world.coverage().mark("log: append refused by a follower");
      }
    } else if (message instanceof InstallSnapshotReply reply && reply.installed()) {
      world.coverage().mark("snapshot: installed from the leader");
      checkAttested(sender, reply.term(), reply.snapshot().last().index());
    }
  }

  private void checkAttested(SimPeer sender, long term, long index) {
    DiskImage image = sender.image();
    long entryTerm = sender.core().termAt(index);
    // An entry of a later term has replaced the attested one in the turn that sends the answer.
    boolean isKnown = entryTerm > 0 && entryTerm <= term;
    boolean held = isKnown ? image.holds(new EntryId(entryTerm, index)) : image.holdsUpTo(index);
    if (image.hardState().currentTerm() < term || !held) {
      violate(sender, "I12", "acknowledged its log up to " + index + " before it was durable");
    }
  }

  private void noteVote(SimPeer voter, long term, PeerId candidate) {
    HardState durable = voter.image().hardState();
    PeerId known = votes.putIfAbsent(new Vote(voter.id(), durable.store(), term), candidate);
    if (known != null && !known.equals(candidate)) {
      violate(voter, "I2", "voted in term " + term + " for " + known + " and for " + candidate);
    }
    if (durable.currentTerm() < term
        || (durable.currentTerm() == term && !candidate.equals(durable.vote()))) {
      violate(
          voter, "I12", "voted for " + candidate + " in term " + term + " before it was durable");
    }
  }
}
