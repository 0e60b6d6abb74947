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
  private final Roles roles;

  Voting(RaftState state, Roles roles) {
    this.state = state;
    this.roles = roles;
  }

  /**
   * Whether a campaign must be ignored because this peer hears a leader that serves. It does answer
   * when that leader itself asks for its vote, because then it no longer leads.
   */
  boolean ignoresCampaigns(PeerId candidate) {
    if (roles.role == Role.LEADER) {
      return true;
    }
    return hearsOtherLeader(candidate) && !state.stall.wasStalledLately();
  }

  /** A pre-vote for a term that has begun is always refused, which tells the sender of it. */
  boolean ignoresPreVote(PeerId candidate, PreVoteRequest request) {
    return ignoresCampaigns(candidate)
        || (request.campaignTerm() > state.currentTerm() && state.awaitsElection());
  }

  private boolean hearsOtherLeader(PeerId candidate) {
    return state.leader() != null
        && !candidate.equals(state.leader())
        && state.clock.hearsLeader(state.now());
  }

  /**
   * Changes neither term nor vote. A peer that refuses a candidate campaigns in its place: under
   * load, one follower is usually behind.
   *
   * <p>After a closed connection all followers campaign at once, so they rank each other instead of
   * drawing delays: the longer log goes first, then the lower id. The other one withdraws. That
   * ends after a few campaigns, because the first in rank may not reach a majority.
   */
  void onPreVoteRequest(PeerId from, PreVoteRequest request) {
    CandidateRole own = roles.role == Role.PRE_CANDIDATE ? roles.candidate : null;
    boolean ranks = own != null && state.clock.isHasty();
    boolean isNext = request.campaignTerm() > state.currentTerm();
    boolean granted =
        isNext && mayLead(request.lastEntry()) && !(ranks && winsTie(from, request.lastEntry()));
    if (granted && ranks) {
      roles.becomeFollower(state.currentTerm(), null);
    } else if (isNext && !granted) {
      if (own != null) {
        own.askAgain(from);
      } else if (state.leader() != null && !state.stall.isStalled() && !hearsOtherLeader(from)) {
        state.clock.campaignSoon(state.now());
      }
    }
    state.outbox.send(from, new PreVoteReply(state.currentTerm(), request.campaignTerm(), granted));
  }

  private boolean winsTie(PeerId rival, EntryId lastEntry) {
    return lastEntry.equals(state.log().last()) && state.self.compareTo(rival) < 0;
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
