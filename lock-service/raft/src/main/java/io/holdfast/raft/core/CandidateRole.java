package io.holdfast.raft.core;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.membership.Quorum;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.PreVoteReply;
import io.holdfast.raft.message.Message.PreVoteRequest;
import io.holdfast.raft.message.Message.VoteReply;
import io.holdfast.raft.message.Message.VoteRequest;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.tracker.VoteTally;

/**
 * One campaign: a pre-vote, which asks whether the election could be won, or the election itself.
 * Requests for votes leave only when the candidate's term, vote and log are durable. Otherwise a
 * candidate that forgets them in a crash could still receive the votes.
 */
final class CandidateRole {
  private final RaftState state;
  private final Transitions transitions;
  private final boolean preVote;
  private final long campaignTerm;
  private final VoteTally tally = new VoteTally();

  private CandidateRole(
      RaftState state, Transitions transitions, boolean preVote, long campaignTerm) {
    this.state = state;
    this.transitions = transitions;
    this.preVote = preVote;
    this.campaignTerm = campaignTerm;
  }

  static CandidateRole preVote(RaftState state, Transitions transitions) {
    return new CandidateRole(state, transitions, true, state.currentTerm() + 1);
  }

  static CandidateRole vote(RaftState state, Transitions transitions) {
    return new CandidateRole(state, transitions, false, state.currentTerm());
  }

  void start(boolean onLeadersRequest) {
    state.clock.campaignBegins(state.now());
    if (preVote) {
      askForPreVotes();
    } else {
      ask(new VoteRequest(campaignTerm, state.log().last(), onLeadersRequest));
      state.sendWhenDurable(state.self, new VoteReply(campaignTerm, true));
    }
  }

  void askForPreVotes() {
    ask(preVoteRequest());
    record(state.sender(), true);
  }

  /** Repeats the pre-vote for a peer that may have ignored it while it still heard its leader. */
  void askAgain(PeerId peer) {
    state.outbox.send(peer, preVoteRequest());
  }

  private PreVoteRequest preVoteRequest() {
    return new PreVoteRequest(state.currentTerm(), campaignTerm, state.log().last());
  }

  private void ask(Message request) {
    for (PeerId peer : state.configuration().members().keySet()) {
      if (peer.equals(state.self) || !state.configuration().isVoter(peer)) {
        continue;
      }
      if (preVote) {
        state.outbox.send(peer, request);
      } else {
        state.sendWhenDurable(peer, request);
      }
    }
  }

  /** Takes an answer of the current term. Answers to an earlier pre-vote are ignored. */
  void onAnswer(Sender from, Message message) {
    if (message instanceof PreVoteReply reply) {
      if (preVote && reply.campaignTerm() == campaignTerm) {
        record(from, reply.granted());
      }
    } else if (message instanceof VoteReply reply && !preVote) {
      record(from, reply.granted());
    }
  }

  /** A vote from a store that the configuration does not name does not count. */
  private void record(Sender voter, boolean granted) {
    if (!state.configuration().names(voter.peer(), voter.store())) {
      return;
    }
    tally.record(voter.peer(), granted);
    switch (Quorum.voteResult(state.configuration(), tally.granted(), tally.refused())) {
      case WON -> {
        if (preVote) {
          transitions.becomeCandidate(false);
        } else {
          transitions.becomeLeader();
        }
      }
      case LOST -> transitions.becomeFollower(state.currentTerm(), state.leader());
      case PENDING -> {}
    }
  }
}
