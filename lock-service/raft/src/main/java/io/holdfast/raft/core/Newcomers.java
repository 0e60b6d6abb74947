package io.holdfast.raft.core;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.message.Message.FoundingReply;
import io.holdfast.raft.message.Message.FoundingRequest;
import io.holdfast.raft.message.Message.Holding;
import io.holdfast.raft.message.Sender;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Whether there is a cluster: this peer founds one or waits for one, as long as it belongs to none,
 * and answers others that ask. An answer needs a connection to them.
 */
final class Newcomers {
  /** At most this many peers outside the configuration are remembered and answered. */
  private static final int STRANGERS_MAX = 8;

  private final RaftState state;

  /** Oldest first. */
  private final Deque<Member> strangers = new ArrayDeque<>();

  /** Set while this peer belongs to no cluster. */
  private @Nullable Founding founding;

  /** The first configuration, while the snapshot that holds it is being written. */
  private @Nullable Configuration pending;

  /** Only people act on it: the log alone decides what this peer may do. */
  private boolean toldOfRemoval;

  private int lowestLevelAnswered;

  Newcomers(RaftState state, CoreSettings settings) {
    this.state = state;
    lowestLevelAnswered = state.featureLevel;
    if (state.isUnfounded()) {
      founding =
          new Founding(
              state,
              state.isRestored()
                  ? state.configuration().withFounding(0)
                  : settings.initialConfiguration(),
              settings.foundsWithoutSilentOnes(),
              settings.bootstrap());
    }
  }

  boolean isFounding() {
    return founding != null;
  }

  boolean belongsToCluster() {
    return founding == null || !state.isUnfounded();
  }

  /** When {@link #found} must be called at the latest. */
  long deadlineNanos() {
    if (pending != null) {
      return state.now() + state.timing.heartbeatNanos();
    }
    return founding == null ? Long.MAX_VALUE : founding.deadlineNanos();
  }

  /**
   * Goes on with the founding.
   *
   * @return whether this peer has founded the cluster just now, and must campaign
   */
  boolean found() {
    Founding attempt = founding;
    if (attempt == null || !state.isUnfounded()) {
      founding = null;
      return false;
    }
    Configuration first = pending == null ? attempt.tick() : null;
    if (first == null) {
      return false;
    }
    if (attempt.beginsWithSnapshot()) {
      pending = first;
      return false;
    }
    endFounding();
    EntryId id = new EntryId(state.currentTerm(), state.log().lastIndex() + 1);
    state.append(Entry.configuration(id, first));
    return true;
  }

  void foundWith(SnapshotDescriptor initial) {
    endFounding();
    state.snapshotReceived(initial, false);
  }

  private void endFounding() {
    founding = null;
    pending = null;
    state.foundersLevel = lowestLevelAnswered;
    state.enterTerm(state.currentTerm() + 1, state.self);
  }

  Optional<Configuration> pending() {
    return Optional.ofNullable(pending);
  }

  /** Whether the newest snapshot is the one that began the cluster: no leader has term 1. */
  boolean holdsInitialSnapshot() {
    SnapshotDescriptor snapshot = state.snapshot();
    return snapshot != null
        && snapshot.last().term() == 1
        && snapshot.last().equals(snapshot.configurationEntry())
        && snapshot.configuration().founding() != Configuration.RESTORED;
  }

  void request(Configuration members) {
    if (founding != null && state.isUnfounded() && !state.isRestored()) {
      founding.request(members);
    }
  }

  Optional<String> veto() {
    return founding == null || !state.isUnfounded()
        ? Optional.of("the cluster is already initialized")
        : founding.veto();
  }

  String cancel() {
    if (founding == null) {
      return "";
    }
    if (pending != null) {
      pending = null;
      founding.listen(0); // It has ignored all messages.
    }
    return founding.cancel();
  }

  /** Why this peer takes part in no cluster yet, for people; empty when it follows a leader. */
  Optional<String> waitsFor() {
    if (toldOfRemoval && state.leader() == null) {
      return Optional.of(
          "it was removed from the cluster, and its ID cannot be reused; shut it"
              + " down permanently");
    }
    return founding == null || belongsToCluster() || state.leader() != null
        ? Optional.empty()
        : Optional.of(founding.obstacle());
  }

  void portOpened(long handshakeNanos) {
    if (founding != null) {
      founding.listen(handshakeNanos);
    }
  }

  /** A message arrived; members of a cluster say which one. */
  void heard(Sender sender) {
    toldOfRemoval &= state.leader() == null;
    if (founding != null && sender.founding() != 0) {
      founding.clusterHeard(sender.peer());
    }
  }

  void onReply(Sender sender, FoundingReply reply) {
    if (founding != null) {
      lowestLevelAnswered = Math.min(lowestLevelAnswered, sender.featureLevel());
      founding.onReply(sender, reply);
    }
  }

  void onRequest(PeerId from, FoundingRequest request) {
    if (request.isIntroduction()) {
      onIntroduction(from, request.founders());
      return;
    }
    Member asker = request.founders().members().get(from);
    if (asker == null) {
      return;
    }
    remember(asker);
    Configuration configuration = state.configuration();
    boolean isMember = configuration.members().containsKey(from);
    Holding begun = isMember ? Holding.CLUSTER_WITH_ASKER : Holding.CLUSTER_WITHOUT_ASKER;
    boolean isUnfounded = founding != null && state.isUnfounded();
    Holding answer = isUnfounded ? founding.answer(from, request) : begun;
    if (answer != null) {
      state.sendWhenDurable(from, new FoundingReply(request.question(), answer));
    }
    tellIfRemoved(from);
    Set<PeerId> known = request.founders().members().keySet();
    if (!isUnfounded && isMember && !known.containsAll(configuration.members().keySet())) {
      state.sendWhenDurable(from, FoundingRequest.introducing(configuration));
    }
  }

  private void onIntroduction(PeerId from, Configuration told) {
    if (told.retired().contains(state.self)) {
      toldOfRemoval = true;
    } else {
      told.members().values().forEach(this::remember);
      Optional.ofNullable(told.members().get(from)).ifPresent(state.addresses::introduced);
      tellIfRemoved(from);
    }
  }

  /** A peer that was down when it was removed gets no log any more that would say so. */
  private void tellIfRemoved(PeerId peer) {
    Configuration committed = state.configurations().at(state.commitIndex()).configuration();
    if (committed.retired().contains(peer)) {
      state.outbox.send(peer, FoundingRequest.introducing(committed));
    }
  }

  /** Until a cluster has an identity, a member may run a version that cannot read the message. */
  void introduceTo(PeerId peer) {
    Optional<Member> self = state.configurations().lastKnown(state.self);
    if (self.isPresent() && state.sender().founding() != 0) {
      state.outbox.send(
          peer, FoundingRequest.introducing(Configuration.ofVoters(List.of(self.get()))));
    }
  }

  /** Keeps a connection to a peer that is not in the configuration. */
  private void remember(Member stranger) {
    boolean isKnown = state.configuration().members().containsKey(stranger.id());
    if (isKnown || strangers.contains(stranger) || stranger.id().equals(state.self)) {
      return;
    }
    strangers.removeIf(moved -> moved.id().equals(stranger.id()));
    if (strangers.size() == STRANGERS_MAX) {
      strangers.removeFirst();
    }
    strangers.addLast(stranger);
    state.outbox.configurationChanged();
  }

  /** These and the strangers that are not among them. */
  Collection<Member> with(Collection<Member> known) {
    List<Member> contacts = new ArrayList<>(known);
    for (Member stranger : strangers) {
      if (contacts.stream().noneMatch(contact -> contact.id().equals(stranger.id()))) {
        contacts.add(stranger);
      }
    }
    return contacts;
  }
}
