package io.holdfast.raft.core;

import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.message.Message.InstallSnapshot;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.random.RandomGenerator;

/**
 * Notices a leader that is heard but does not serve, as when its link trickles. The term is
 * <em>stalled</em> while one of these has lasted for {@link Timing#silenceNanos}:
 *
 * <ul>
 *   <li>Only fragments arrive from the leader, or entries that follow a lost one.
 *   <li>An entry that is durable here, or a snapshot that is arriving, is not <em>confirmed</em>:
 *       no heartbeat has shown that the leader knows it to be committed and held by this peer. This
 *       reveals a queue of whole messages, in either direction.
 * </ul>
 *
 * <p>A follower in a stalled term keeps its leader, but seeks and grants pre-votes. So the leader
 * is replaced only by a majority that it does not serve, or did not serve a moment ago.
 *
 * <p>A leader whose uplink is narrower than its writes paces its entries, and confirms each one
 * promptly, while the backlog grows in its own log. Only the leader sees that. So while its oldest
 * uncommitted entry has been durable for the same time, it confirms nothing new.
 *
 * <p>If all links are slow, every successor stalls too, and each election discards the entries in
 * transit. So once as many terms in a row have stalled as there are voters, a stall must last
 * longer, and longer again in each further term. Only an election shows whether the others are
 * still slow, so a longer limit protects only the beginning of a term. Otherwise the last slow peer
 * would sustain the limit that keeps it in office.
 */
final class StallWatch {
  /**
   * The longer limits, in multiples of the usual. By default, most sessions outlive the first, the
   * others keep elections 30 s apart, and the last lets a full batch of entries through 64 kbit/s.
   */
  private static final int[] LONGER_TIMES = {6, 30, 60, 96};

  /**
   * The time without a stall that ends a row, in multiples of the usual limit. A longer limit lasts
   * for this time and its own.
   */
  private static final int ROW_END_TIMES = 30;

  /** By default, they span the longest limit. Further entries are timed once there is space. */
  private static final int WAITS_MAX = 2_048;

  /** The log up to this index has awaited its confirmation since this time. */
  private record Wait(long index, long sinceNanos) {}

  private final RaftState state;
  private final RandomGenerator random;
  private long term;
  private long termNanos;

  /** Of the known leader's last message that was of use, or else of its first. */
  private long messageTerm;

  private long messageNanos;

  private long confirmedIndex;
  private long snapshotIndex;

  /** The oldest first, and a heartbeat or more apart. */
  private final Deque<Wait> waits = new ArrayDeque<>();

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
    boolean followsGap =
        message instanceof AppendEntries append
            && append.previous().index() > state.log().lastIndex();
    if (!followsGap || messageTerm != term) {
      messageTerm = term;
      messageNanos = state.now();
    }
    if (message instanceof Heartbeat heartbeat) {
      confirm(heartbeat.commit());
    } else if (message instanceof InstallSnapshot chunk) {
      snapshotIndex = chunk.snapshot().last().index();
    }
  }

  private void followTerm() {
    if (term != state.currentTerm()) {
      term = state.currentTerm();
      termNanos = state.now();
      confirmedIndex = 0;
      snapshotIndex = 0;
      waits.clear();
    }
  }

  private void confirm(long index) {
    confirmedIndex = Math.max(confirmedIndex, index);
    while (!waits.isEmpty() && waits.getFirst().index() <= confirmedIndex) {
      waits.removeFirst();
    }
  }

  private void await(long index) {
    while (!waits.isEmpty() && waits.getLast().index() > index) {
      waits.removeLast();
    }
    Wait last = waits.peekLast();
    boolean isDue =
        last == null
            ? index > confirmedIndex
            : index > last.index()
                && state.now() - last.sinceNanos() >= state.timing.heartbeatNanos();
    if (isDue && waits.size() < WAITS_MAX) {
      waits.addLast(new Wait(index, state.now()));
    }
  }

  /** Called in every turn, also by a leader, which must count its own term. */
  void observe() {
    followTerm();
    if (leads()) {
      confirm(state.commitIndex());
    } else if (state.leader() == null) {
      messageTerm = 0;
    }
    await(state.leader() == null ? 0 : Math.max(timedIndex(), snapshotIndex));
    if (exceedsUsualLimit()) {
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

  /**
   * A new leader confirms the entries of earlier terms only with its own first entry (Raft paper
   * §5.4.2). While this peer's disk is slow to get that far, the leader is not to blame for them.
   */
  private long timedIndex() {
    long durable = state.persist().durableIndex();
    boolean isSlow = state.persist().oldestAgeNanos(state.now()) > state.timing.heartbeatNanos();
    return isSlow && state.log().termAt(durable) != term ? 0 : durable;
  }

  private boolean leads() {
    return state.self.equals(state.leader());
  }

  private long waitedNanos() {
    if (state.leader() == null) {
      return 0;
    }
    long forMessage = leads() ? 0 : state.now() - messageNanos;
    Wait oldest = term == state.currentTerm() ? waits.peekFirst() : null;
    return Math.max(forMessage, oldest == null ? 0 : state.now() - oldest.sinceNanos());
  }

  /**
   * A leader then confirms nothing new. It does not wait for a longer limit, or its followers would
   * see no stall meanwhile, and end their row.
   */
  boolean exceedsUsualLimit() {
    return waitedNanos() >= state.timing.silenceNanos();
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
    long usual = state.timing.silenceNanos();
    int furtherTerms = stalledTerms - state.configuration().voters().size();
    if (furtherTerms < 0) {
      return usual;
    }
    long longer = LONGER_TIMES[Math.min(furtherTerms, LONGER_TIMES.length - 1)] * usual;
    return state.now() - termNanos < ROW_END_TIMES * usual + longer ? longer : usual;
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
