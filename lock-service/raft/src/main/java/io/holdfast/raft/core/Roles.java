package io.holdfast.raft.core;

import io.holdfast.raft.PeerId;
import org.jspecify.annotations.Nullable;

/** The role of this peer, which only these transitions change. */
final class Roles implements Transitions {
  private final RaftState state;
  Role role = Role.FOLLOWER;
  @Nullable CandidateRole candidate;
  @Nullable LeaderRole leading;

  /**
   * This peer's election in the current term, until that term has a leader. It outlasts the
   * election timeout and the pre-votes that follow, because a vote takes as long as its fsync.
   */
  @Nullable CandidateRole election;

  Roles(RaftState state) {
    this.state = state;
  }

  @Override
  public void becomeFollower(long term, @Nullable PeerId newLeader) {
    boolean isDeposedForStall =
        leading != null && term > state.currentTerm() && state.stall.exceedsUsualLimit();
    if (term > state.currentTerm() || newLeader != null) {
      election = null;
    }
    if (term > state.currentTerm()) {
      state.enterTerm(term, null);
    }
    if (leading != null) {
      leading.stop();
      state.clock.rearm(state.now());
    }
    if (isDeposedForStall) {
      state.clock.letOthersGoFirst();
    }
    leading = null;
    candidate = null;
    role = Role.FOLLOWER;
    state.leader(newLeader);
  }

  @Override
  public void becomePreCandidate() {
    role = Role.PRE_CANDIDATE;
    state.leader(null);
    campaign(CandidateRole.preVote(state, this), false);
  }

  /** A follower asks for pre-votes for as long as its term is stalled, and keeps following. */
  void challengeStalledLeader() {
    if (state.stall.takeChallenge() && state.mayCampaign()) {
      candidate = CandidateRole.preVote(state, this);
      candidate.askForPreVotes();
    } else if (role == Role.FOLLOWER && !state.stall.isStalled()) {
      candidate = null;
    }
  }

  @Override
  public void becomeCandidate(boolean onLeadersRequest) {
    role = Role.CANDIDATE;
    state.leader(null);
    state.enterTerm(state.currentTerm() + 1, state.self);
    election = CandidateRole.vote(state, this);
    campaign(election, onLeadersRequest);
  }

  private void campaign(CandidateRole campaign, boolean onLeadersRequest) {
    candidate = campaign;
    campaign.start(onLeadersRequest);
  }

  @Override
  public void becomeLeader() {
    candidate = null;
    election = null;
    role = Role.LEADER;
    state.leader(state.self);
    state.addresses.elected();
    state.metLeader(state.commitIndex());
    leading = new LeaderRole(state);
    leading.start();
  }
}
