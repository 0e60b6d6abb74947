package io.holdfast.raft.core;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.FoundingReply;
import io.holdfast.raft.message.Message.FoundingRequest;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.message.Message.HeartbeatReply;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.raft.message.Message.PreVoteRequest;
import io.holdfast.raft.message.Message.VoteRequest;
import io.holdfast.raft.message.Sender;

/**
 * What a message of another peer brings about. The rules of terms are here, so that no role can
 * skip them; the rules of each role are in its class.
 */
final class MessageRules {
  /**
   * No cluster gets through so many terms while a peer is away, so a message that claims more is
   * damaged or hostile. Believing it could use up all terms.
   */
  static final long TERM_LEAP_MAX = 1L << 32;

  private final RaftState state;
  private final Roles roles;
  private final FollowerRole follower;
  private final Voting voting;
  private final Newcomers newcomers;
  private long refusedTerms;

  MessageRules(RaftState state, Roles roles, Newcomers newcomers) {
    this.state = state;
    this.roles = roles;
    this.newcomers = newcomers;
    this.follower = new FollowerRole(state);
    this.voting = new Voting(state, roles);
  }

  FollowerRole follower() {
    return follower;
  }

  long refusedTerms() {
    return refusedTerms;
  }

  void step(Sender sender, Message message) {
    PeerId from = sender.peer();
    newcomers.heard(sender);
    if (message instanceof FoundingRequest || message instanceof FoundingReply) {
      dispatch(sender, message); // sent by a peer that may have no cluster, and so no term
      return;
    }
    if (state.isRestored() && !continuesBackup(message)) {
      if (message instanceof Heartbeat) {
        // Promises nothing. The leader sends an append next, which shows whose log it has.
        state.outbox.send(from, new HeartbeatReply(message.term(), 0));
      }
      return;
    }
    if (message.term() - state.currentTerm() > TERM_LEAP_MAX) {
      refusedTerms++;
      return;
    }
    if (message instanceof VoteRequest request) {
      if (!request.leadershipTransfer() && voting.ignoresCampaigns(from)) {
        return;
      }
    } else if (message instanceof PreVoteRequest request && voting.ignoresPreVote(from, request)) {
      return;
    }
    if (message.term() > state.currentTerm()) {
      if (TermRules.isAnswer(message) && !state.configuration().members().containsKey(from)) {
        return; // a removed peer must not unseat a leader with its term
      }
      roles.becomeFollower(message.term(), TermRules.isFromLeader(message) ? from : null);
    } else if (message.term() < state.currentTerm() && !(message instanceof PreVoteRequest)) {
      TermRules.answerStale(state, from, message);
      return;
    }
    dispatch(sender, message);
  }

  /**
   * Whether the sender's log reaches the restored backup that this peer holds. A restore skips
   * indexes, so a cluster that runs already is far behind it. Following such a leader, this peer
   * would acknowledge entries that it never received.
   */
  private boolean continuesBackup(Message message) {
    long reached = -1;
    if (message instanceof AppendEntries append) {
      reached = append.previous().index();
    } else if (message instanceof InstallSnapshot chunk) {
      reached = chunk.snapshot().last().index();
    } else if (message instanceof VoteRequest request) {
      reached = request.lastEntry().index();
    } else if (message instanceof PreVoteRequest request) {
      reached = request.lastEntry().index();
    }
    return reached >= state.commitIndex();
  }

  private void dispatch(Sender sender, Message message) {
    PeerId from = sender.peer();
    switch (message.kind()) {
      case APPEND_ENTRIES -> {
        hearLeader(from, message);
        follower.onAppendEntries(from, (AppendEntries) message);
      }
      case HEARTBEAT -> {
        hearLeader(from, message);
        follower.onHeartbeat(from, (Heartbeat) message);
      }
      case INSTALL_SNAPSHOT -> {
        hearLeader(from, message);
        follower.onInstallSnapshot(from, (InstallSnapshot) message);
      }
      case PRE_VOTE_REQUEST -> {
        state.addresses.campaigned(from, ((PreVoteRequest) message).lastEntry());
        voting.onPreVoteRequest(from, (PreVoteRequest) message);
      }
      case VOTE_REQUEST -> {
        if (voting.onVoteRequest(from, (VoteRequest) message) && roles.role == Role.PRE_CANDIDATE) {
          roles.becomeFollower(state.currentTerm(), null);
        }
      }
      case TIMEOUT_NOW -> onTimeoutNow(from);
      case APPEND_ENTRIES_REPLY, HEARTBEAT_REPLY, INSTALL_SNAPSHOT_REPLY -> {
        if (roles.leading != null) {
          roles.leading.onAnswer(sender, message);
        }
      }
      case VOTE_REPLY -> {
        if (roles.election != null) {
          roles.election.onAnswer(sender, message);
        }
      }
      case PRE_VOTE_REPLY -> {
        if (roles.candidate != null) {
          roles.candidate.onAnswer(sender, message);
        }
      }
      case APPLICATION_MESSAGE -> {
        // For the layer above, which has it already.
      }
      case FOUNDING_REQUEST -> newcomers.onRequest(from, (FoundingRequest) message);
      case FOUNDING_REPLY -> newcomers.onReply(sender, (FoundingReply) message);
    }
  }

  private void hearLeader(PeerId from, Message message) {
    if (roles.leading != null) {
      throw new IllegalStateException(
          "two leaders in term " + state.currentTerm() + ": " + from + " and " + state.self);
    }
    if (roles.role != Role.FOLLOWER || state.leader() == null) {
      roles.becomeFollower(state.currentTerm(), from);
    } else if (!from.equals(state.leader())) {
      throw new IllegalStateException(
          "two leaders in term " + state.currentTerm() + ": " + from + " and " + state.leader());
    }
    state.clock.leaderContact(state.now());
    state.stall.leaderMessage(message);
  }

  private void onTimeoutNow(PeerId from) {
    boolean fromLeader = from.equals(state.leader()) || state.leader() == null;
    boolean isIdle = roles.leading == null && roles.role != Role.CANDIDATE;
    if (isIdle && fromLeader && state.mayCampaign()) {
      roles.becomeCandidate(true);
    }
  }
}
