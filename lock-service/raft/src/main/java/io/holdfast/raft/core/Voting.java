package io.holdfast.raft.core;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Message.PreVoteReply;
import io.holdfast.raft.message.Message.PreVoteRequest;
import io.holdfast.raft.message.Message.VoteReply;
import io.holdfast.raft.message.Message.VoteRequest;

/**
 * How a peer answers candidates (Raft paper §5.2, §5.4.1; thesis §4.2.3, §9.6). Every peer answers,
 * even if its own log says that it does not vote: a newer configuration may have made it a voter.
 */
final class Voting {
  private final RaftState state;

  Voting(RaftState state) {
    this.state = state;
  }

  /**
   * Whether a campaign must be ignored because this peer hears a leader. It does answer when that
   * leader itself asks for its vote, because then it no longer leads.
   */
  boolean ignoresCampaigns(Role role, PeerId candidate) {
    if (role == Role.LEADER) {
      return true;
    }
    return state.leader() != null
        && !candidate.equals(state.leader())
        && state.clock.hearsLeader(state.now());
  }

  /**
   * Changes neither term nor vote. If the leader has fallen silent and the candidate lacks entries
   * of this peer, this one campaigns soon in its place: under load, one follower is usually behind.
   */
  void onPreVoteRequest(PeerId from, PreVoteRequest request) {
    boolean isNext = request.campaignTerm() > state.currentTerm();
    boolean granted = isNext && mayLead(request.lastEntry());
    if (isNext && !granted && state.leader() != null) {
      state.clock.campaignSoon(state.now());
    }
    state.outbox.send(from, new PreVoteReply(state.currentTerm(), request.campaignTerm(), granted));
  }

  /**
   * Whether the candidate's log is at least as up to date as this one (§5.4.1). A peer that lost
   * its store may agree to a log that lacks what it once acknowledged: the candidate does not count
   * it, since the configuration names the lost store.
   */
  private boolean mayLead(EntryId lastEntry) {
    return lastEntry.isAtLeastAsUpToDateAs(state.log().last());
  }

  /**
   * A request in the current term.
   *
   * @return whether the vote was given
   */
  boolean onVoteRequest(PeerId from, VoteRequest request) {
    boolean mayVote = from.equals(state.vote()) || (state.vote() == null && state.leader() == null);
    if (!mayVote || !mayLead(request.lastEntry())) {
      state.outbox.send(from, new VoteReply(state.currentTerm(), false));
      return false;
    }
    state.voteFor(from);
    state.clock.rearm(state.now());
    state.sendWhenDurable(from, new VoteReply(state.currentTerm(), true));
    return true;
  }
}
