package io.holdfast.raft.core;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Where this peer connects to each member. That is the address in its log, unless its settings
 * override it or the log has missed a move. A peer that missed a move cannot answer the moved
 * member, so it might never get the entry. It therefore believes the introduction of a member whose
 * log is ahead of its own. An introduction only repeats the sender's log, so a copy of a peer that
 * is started elsewhere attracts no messages.
 */
final class Addresses {
  /** An introduced address, which holds while the log has the one that it corrects. */
  private record Correction(String stored, String introduced) {}

  private final RaftState state;
  private final ListedAddresses listed;
  private final SortedMap<PeerId, Correction> corrections = new TreeMap<>();

  /** Where the log of each member ended when it last campaigned. */
  private final SortedMap<PeerId, EntryId> campaigns = new TreeMap<>();

  Addresses(RaftState state, ListedAddresses listed) {
    this.state = state;
    this.listed = listed;
  }

  /** The member with the address that this peer connects to. */
  Member reach(Member stored) {
    if (listed.overrideStored()) {
      for (Member member : listed.members()) {
        if (member.id().equals(stored.id())) {
          return stored.withAddresses(member.peerAddress(), stored.clientAddress());
        }
      }
    }
    Correction correction = corrections.get(stored.id());
    return correction != null && correction.stored().equals(stored.peerAddress())
        ? stored.withAddresses(correction.introduced(), stored.clientAddress())
        : stored;
  }

  /** A correction must not apply again if the member later moves back. */
  void dropOutdatedCorrections() {
    SortedMap<PeerId, Member> members = state.configuration().members();
    corrections
        .entrySet()
        .removeIf(
            it -> {
              Member member = members.get(it.getKey());
              return member != null && !member.peerAddress().equals(it.getValue().stored());
            });
  }

  ListedAddresses listed() {
    return listed;
  }

  void campaigned(PeerId peer, EntryId lastEntry) {
    if (state.configuration().members().containsKey(peer)) {
      campaigns.put(peer, lastEntry);
    }
  }

  /** A peer does not hear this one, and says which address it has in its own log. */
  void introduced(Member sender) {
    Member stored = state.configuration().members().get(sender.id());
    if (stored == null || reach(stored).peerAddress().equals(sender.peerAddress())) {
      return;
    }
    Member before = reach(stored);
    if (isAhead(sender.id())) {
      corrections.put(sender.id(), new Correction(stored.peerAddress(), sender.peerAddress()));
    } else {
      corrections.remove(sender.id());
    }
    if (!reach(stored).equals(before)) {
      state.outbox.configurationChanged();
    }
  }

  /** A peer in quarantine follows no leader, and every member's log is ahead of its empty one. */
  private boolean isAhead(PeerId peer) {
    return peer.equals(state.leader())
        || (state.replacesDamagedStore && state.isEmpty())
        || !state.log().last().isAtLeastAsUpToDateAs(campaigns.getOrDefault(peer, EntryId.NONE));
  }

  /** The log of a leader has every committed move. */
  void elected() {
    campaigns.clear();
    if (!corrections.isEmpty()) {
      corrections.clear();
      state.outbox.configurationChanged();
    }
  }
}
