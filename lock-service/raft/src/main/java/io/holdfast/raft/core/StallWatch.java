package io.holdfast.raft.core;

import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.message.Message.InstallSnapshot;
import java.util.random.RandomGenerator;

/**
 * Notices a leader that is heard but does not serve, as when its link trickles. The term is
 * <em>stalled</em> while one of these has lasted for {@link Timing#silenceNanos}:
 *
 * <ul>
 *   <li>Only fragments arrive from the leader.
 *   <li>An entry that is durable here, or a snapshot that is arriving, is not <em>confirmed</em>:
 *       no heartbeat has shown that the leader knows it to be committed and held by this peer. This
 *       reveals a queue of whole messages, in either direction.
 * </ul>
 *
 * <p>A follower in a stalled term keeps its leader, but seeks and grants pre-votes. So the leader
 * is replaced only by a majority that it does not serve, or did not serve a moment ago.
 *
 * <p>If all links are slow, every successor stalls too, and each election discards the entries in
 * transit. So once as many terms in a row have stalled as there are voters, a stall must last
 * longer, and twice as long in each further term.
 */
final class StallWatch {
  /** The first longer time, in multiples of the usual. By default, most sessions outlive it. */
  private static final int LONGER_STALL_TIMES = 6;

  /** By default, the last limit lets a full batch of entries through 64 kbit/s. */
  private static final int DOUBLINGS_MAX = 4;

  /** The time without a stall that ends a row, in multiples of the usual limit. */
  private static final int ROW_END_TIMES = 30;

  private final RaftState state;
  private final RandomGenerator random;
  private long term;
  private long messageNanos;

  private long confirmedIndex;
  private long snapshotIndex;

  /** One entry at a time is timed, until it is confirmed. */
  private long timedIndex;

  private long timedNanos;

  /** The row of terms in which the usual limit was reached, its last term, and when. */
  private int stalledTerms;

  private long stalledTerm;
  private long stalledNanos;

  /** When the limit in force, which may be a longer one, was last reached. */
  private long overdueTerm = -1;

  private long overdueNanos;
  private boolean challenging;
  private long challengeNanos;

  StallWatch(RaftState state, RandomGenerator random) {
    this.state = state;
    this.random = random;
  }

  /** A whole message of the leader has arrived. */
  void leaderMessage(Message message) {
    followTerm();
    messageNanos = state.now();
    if (message instanceof Heartbeat heartbeat) {
      confirmedIndex = Math.max(confirmedIndex, heartbeat.commit());
    } else if (message instanceof InstallSnapshot chunk) {
      snapshotIndex = chunk.snapshot().last().index();
    }
  }

  private void followTerm() {
    if (term != state.currentTerm()) {
      term = state.currentTerm();
      confirmedIndex = 0;
      snapshotIndex = 0;
      timedIndex = 0;
    }
  }

  /** Called in every turn, also by a leader, which must count its own term. */
  void observe() {
    followTerm();
    if (leads()) {
      confirmedIndex = state.commitIndex();
    }
    long awaited =
        state.leader() == null ? 0 : Math.max(state.persist().durableIndex(), snapshotIndex);
    if (!isTiming() || awaited < timedIndex) {
      timedIndex = awaited;
      timedNanos = state.now();
    }
    if (waitedNanos() >= state.timing.silenceNanos()) {
      stalledTerms += stalledTerm == term ? 0 : 1;
      stalledTerm = term;
      stalledNanos = state.now();
    } else if (state.now() - stalledNanos >= ROW_END_TIMES * state.timing.silenceNanos()) {
      stalledTerms = 0;
      stalledTerm = 0;
    }
    if (isStalled()) {
      overdueTerm = term;
      overdueNanos = state.now();
    }
  }

  private boolean isTiming() {
    return term == state.currentTerm() && timedIndex > confirmedIndex;
  }

  private boolean leads() {
    return state.self.equals(state.leader());
  }

  private long waitedNanos() {
    if (state.leader() == null) {
      return 0;
    }
    long forMessage = leads() ? 0 : state.now() - messageNanos;
    return Math.max(forMessage, isTiming() ? state.now() - timedNanos : 0);
  }

  /** Whether the known leader may be replaced. */
  boolean isStalled() {
    return waitedNanos() >= limitNanos();
  }

  /**
   * Whether another follower may replace the leader. A leader that trickles confirms an entry now
   * and then, so the stalls of its followers need not overlap.
   */
  boolean wasStalledLately() {
    return isStalled()
        || (overdueTerm == state.currentTerm()
            && state.now() - overdueNanos < state.timing.silenceNanos());
  }

  private long limitNanos() {
    int furtherTerms = stalledTerms - state.configuration().voters().size();
    int times = furtherTerms < 0 ? 1 : LONGER_STALL_TIMES << Math.min(furtherTerms, DOUBLINGS_MAX);
    return times * state.timing.silenceNanos();
  }

  /**
   * Whether to ask for pre-votes now. The delays are random, because all followers notice a stall
   * at once (Raft paper §5.2).
   */
  boolean takeChallenge() {
    boolean begins = !challenging;
    challenging = isStalled();
    boolean due = challenging && !begins && state.now() - challengeNanos >= 0;
    if (due || (challenging && begins)) {
      long pause = due ? state.timing.heartbeatNanos() : 0;
      challengeNanos =
          state.now() + pause + random.nextLong(state.timing.electionTimeoutMinNanos());
    }
    return due;
  }
}
