package io.holdfast.raft.tracker;

import io.holdfast.raft.PeerId;

/**
 * What a leader knows of one other peer (Raft paper, figure 2: nextIndex and matchIndex), and how
 * fast it may send.
 *
 * <ul>
 *   <li><b>Probe</b>: where the logs agree is not known. One append at a time, at most one per
 *       heartbeat interval unless it is answered. A repeated probe carries no entries.
 *   <li><b>Replicate</b>: appends are pipelined, {@code nextIndex} moves on when they are sent, a
 *       window bounds what is unanswered. A backlog is paced by a {@link SendWindow}; once it is
 *       sent, new entries leave at once.
 *   <li><b>Snapshot</b>: the peer needs entries that were compacted; no appends until the transfer
 *       ends.
 * </ul>
 *
 * <p>Always {@code matchIndex < nextIndex}, and {@code matchIndex} never falls.
 */
public final class PeerTracker {
  /** How the leader sends to the peer. */
  public enum State {
    PROBE,
    REPLICATE,
    SNAPSHOT
  }

  /**
   * What bounds the flow to a peer.
   *
   * @param electionTimeoutNanos the shortest one
   */
  public record Limits(int inflightMessagesMax, long inflightBytesMax, long electionTimeoutNanos) {}

  /** A catch-up survives a silence of this many election timeouts, as for a reconnect. */
  private static final int CATCH_UP_SILENT_TIMEOUTS_MAX = 10;

  /**
   * A longer election timeout means distant peers. They answer many earlier heartbeats before they
   * can answer a probe or an empty append, so it is repeated only after a quarter of the excess.
   */
  private static final long NEAR_ELECTION_TIMEOUT_NANOS_MAX = 600_000_000;

  /** Near peers may have a long timeout too, and a lost append must not stall them for seconds. */
  private static final long REPEAT_PAUSE_NANOS_MAX = 200_000_000;

  private final PeerId peer;
  private final long store;
  private final Limits limits;
  private final SendWindow inflights;
  private State state = State.PROBE;
  private long nextIndex;
  private long matchIndex;
  private boolean probePaused;
  private boolean probeSent;
  private boolean paced = true;
  private boolean answered;
  private boolean needsNewerSnapshot;
  private boolean readsSnapshot;
  private long lastHeardNanos;
  private boolean disconnected;
  private int featureLevel;
  private long ackedRound;
  private long toldCommit;
  private long confirmedCommit;
  private long fetchTicket;
  private boolean emptyAppendDue;
  private long repeatNotBeforeNanos;
  private long matchAtLastHeartbeat = -1;
  private boolean spare;
  private long sentAllIndex = -1;
  private long sentAllNanos;
  private long askedNanos;
  private long fragmentNanos;
  private long repliedNanos;

  /**
   * @param store with which the peer speaks, as far as is known
   * @param nextIndex 1 or more
   * @param nowNanos counts as the last time the peer was heard, so that a new leader gives everyone
   *     a full timeout
   */
  public PeerTracker(PeerId peer, long store, long nextIndex, long nowNanos, Limits limits) {
    this.peer = peer;
    this.store = store;
    this.nextIndex = nextIndex;
    this.lastHeardNanos = nowNanos;
    this.askedNanos = nowNanos;
    this.fragmentNanos = nowNanos;
    this.repliedNanos = nowNanos;
    this.repeatNotBeforeNanos = nowNanos;
    this.limits = limits;
    this.inflights = new SendWindow(limits.inflightBytesMax(), limits.electionTimeoutNanos());
  }

  public PeerId peer() {
    return peer;
  }

  /** The store whose answers count here; another store gets its own tracker. */
  public long store() {
    return store;
  }

  public State state() {
    return state;
  }

  public long nextIndex() {
    return nextIndex;
  }

  public long matchIndex() {
    return matchIndex;
  }

  public long lastHeardNanos() {
    return lastHeardNanos;
  }

  public int inflightMessages() {
    return inflights.count();
  }

  public long inflightBytes() {
    return inflights.bytes();
  }

  /** Whether an append that carries entries may be sent now. */
  public boolean maySendEntries() {
    return fetchTicket == 0
        && switch (state) {
          case PROBE -> !probePaused;
          case REPLICATE -> !isWindowFull();
          case SNAPSHOT -> false;
        };
  }

  private boolean isWindowFull() {
    return inflights.count() >= limits.inflightMessagesMax()
        || inflights.bytes() >= limits.inflightBytesMax()
        || (paced && inflights.isFull());
  }

  /** The bytes that the next append may carry; 0 for a probe whose entries may be in flight. */
  public int appendBytes(int max) {
    if (probeSent) {
      return 0;
    }
    return paced ? inflights.messageBytes(max) : max;
  }

  /** Whether the peer responds, and has yet to be sent a snapshot or a backlog of entries. */
  public boolean isCatchingUp(long nowNanos) {
    return paced
        && answered
        && nowNanos - lastHeardNanos < CATCH_UP_SILENT_TIMEOUTS_MAX * limits.electionTimeoutNanos();
  }

  /** Whether the leader's snapshot could not be read or stored, so that it is not worth keeping. */
  public boolean needsNewerSnapshot() {
    return needsNewerSnapshot;
  }

  public void needsNewerSnapshot(boolean needs) {
    needsNewerSnapshot = needs;
  }

  /** No entry is left to send. */
  public void backlogSent() {
    paced = false;
  }

  /** An append with these entries leaves, which is {@code lastIndex - nextIndex + 1} entries. */
  public void sentEntries(long lastIndex, long payloadBytes, long nowNanos) {
    emptyAppendDue = false;
    if (state == State.PROBE || lastIndex < nextIndex) {
      long excessNanos = limits.electionTimeoutNanos() - NEAR_ELECTION_TIMEOUT_NANOS_MAX;
      repeatNotBeforeNanos = nowNanos + Math.min(excessNanos / 4, REPEAT_PAUSE_NANOS_MAX);
    }
    switch (state) {
      case PROBE -> {
        probePaused = true;
        probeSent = true;
      }
      case REPLICATE -> {
        if (lastIndex >= nextIndex) {
          inflights.sent(lastIndex, payloadBytes, nowNanos);
          nextIndex = lastIndex + 1;
        }
      }
      case SNAPSHOT -> throw new IllegalStateException(peer + " waits for a snapshot");
    }
  }

  /**
   * The peer holds the leader's log up to {@code index}.
   *
   * @param previousIndex of the append that is answered. The answer to one from before a probe does
   *     not end the probing, or the probe's entries would be sent twice
   * @param logHeadIndex the position before the leader's first entry: a peer that reached it no
   *     longer needs a snapshot
   * @return whether anything new was learnt
   */
  public boolean matched(long previousIndex, long index, long logHeadIndex) {
    boolean answersProbe = previousIndex == nextIndex - 1 || index >= nextIndex;
    boolean advanced = raiseMatch(index);
    switch (state) {
      case PROBE -> {
        if (answersProbe) {
          becomeReplicate();
        }
      }
      case REPLICATE -> {}
      case SNAPSHOT -> {
        if (matchIndex >= logHeadIndex) {
          becomeReplicate();
        }
      }
    }
    return advanced;
  }

  /**
   * Whether a refusal of an append after {@code previousIndex} is current. A late or repeated one
   * must not move anything backwards.
   */
  public boolean isCurrentRefusal(long previousIndex) {
    return switch (state) {
      case PROBE -> previousIndex == nextIndex - 1 && previousIndex > matchIndex;
      case REPLICATE -> previousIndex > matchIndex && previousIndex < nextIndex;
      case SNAPSHOT -> false;
    };
  }

  /** A current refusal: probe again from {@code candidateNext}, never at or below the match. */
  public void refused(long candidateNext) {
    nextIndex = Math.max(matchIndex + 1, Math.min(candidateNext, nextIndex));
    becomeProbe(nextIndex);
  }

  public void becomeProbe(long next) {
    state = State.PROBE;
    nextIndex = Math.max(matchIndex + 1, next);
    resetFlow();
  }

  /** Probes again after the next heartbeat answer. */
  public void pauseProbe() {
    becomeProbe(nextIndex);
    probePaused = true;
  }

  private void becomeReplicate() {
    state = State.REPLICATE;
    nextIndex = matchIndex + 1;
    resetFlow();
  }

  public void becomeSnapshot() {
    state = State.SNAPSHOT;
    resetFlow();
  }

  /**
   * The transfer failed; the peer is probed again from after its match. The first probe waits for
   * the next heartbeat answer, so that a failing transfer is not retried in a tight loop.
   */
  public void snapshotFailed() {
    if (state == State.SNAPSHOT) {
      becomeProbe(matchIndex + 1);
      probePaused = true;
    }
  }

  /** The peer's log starts from a snapshot that ends at {@code lastIndex}. */
  public void snapshotInstalled(long lastIndex) {
    raiseMatch(lastIndex);
    if (state == State.SNAPSHOT) {
      becomeProbe(matchIndex + 1);
    }
  }

  /** What the peer holds is no longer under way, even if it got it in another way. */
  private boolean raiseMatch(long index) {
    boolean rises = index > matchIndex;
    if (rises) {
      matchIndex = index;
      needsNewerSnapshot = false;
      if (!paced && inflights.overdueNanos(lastHeardNanos) > limits.electionTimeoutNanos()) {
        paced = true; // The link does not keep up with the new entries.
        inflights.restart();
      }
      inflights.acknowledged(index, lastHeardNanos);
    }
    skipTo(matchIndex + 1);
    return rises;
  }

  /** Moves forward, never back. Entries that are being read for the old position become useless. */
  private void skipTo(long next) {
    if (next > nextIndex) {
      nextIndex = next;
      fetchTicket = 0;
    }
  }

  private void resetFlow() {
    paced = true;
    probeSent = false;
    repeatNotBeforeNanos = lastHeardNanos;
    probePaused = false;
    emptyAppendDue = false;
    fetchTicket = 0;
    inflights.clear();
  }

  public void heard(long nowNanos) {
    lastHeardNanos = nowNanos;
    answered = true;
    disconnected = false;
  }

  /** A whole reply has arrived. A peer is also heard while only fragments do. */
  public void replied(long nowNanos) {
    repliedNanos = nowNanos;
  }

  public long repliedNanos() {
    return repliedNanos;
  }

  /** The peer closed its connection. */
  public void disconnected() {
    disconnected = true;
  }

  /** Whether the peer has acknowledged entries to this leader, and has not disconnected since. */
  public boolean isInContact() {
    return matchIndex > 0 && !disconnected;
  }

  /** The highest feature level the peer's program knows, by its last answer; 0 before the first. */
  public int featureLevel() {
    return featureLevel;
  }

  public void featureLevel(int announced) {
    featureLevel = announced;
  }

  /** The peer confirmed this round. Rounds only rise, in whatever order the answers arrive. */
  public void acknowledgedRound(long round) {
    ackedRound = Math.max(ackedRound, round);
  }

  public long ackedRound() {
    return ackedRound;
  }

  /**
   * The peer answered a heartbeat, so the connection works, and a paused probe may go out again. If
   * appends are unanswered and nothing was matched since the last heartbeat answer, they may be
   * lost: then an empty append is due, and its refusal shows what is missing. It is also due if the
   * peer confirms no round, because its log was not compared with this leader's since it started.
   *
   * @param confirmsRound whether the peer follows the commit index that it was told
   */
  public void heartbeatAnswered(boolean confirmsRound) {
    if (lastHeardNanos - repeatNotBeforeNanos < 0) {
      return;
    }
    switch (state) {
      case PROBE -> probePaused = false;
      case REPLICATE -> {
        boolean windowLost = matchIndex == matchAtLastHeartbeat && matchIndex + 1 < nextIndex;
        boolean mayBeQueued = paced && inflights.overdueNanos(lastHeardNanos) < 0;
        emptyAppendDue = (windowLost && !mayBeQueued) || !confirmsRound;
        matchAtLastHeartbeat = matchIndex;
      }
      case SNAPSHOT -> {}
    }
  }

  /** Whether an append without entries must be sent although the window may be full. */
  public boolean isEmptyAppendDue() {
    return emptyAppendDue && state == State.REPLICATE;
  }

  /** Whether the leader can do without the peer's prompt answers for now. */
  public void spare(boolean notNeeded) {
    spare = notNeeded;
  }

  /** The peer passed on a request of a client. */
  public void asked(long nowNanos) {
    askedNanos = nowNanos;
    spare = false;
  }

  public long askedNanos() {
    return askedNanos;
  }

  /** The peer has been sent the whole log. */
  public void sentAll(long nowNanos) {
    sentAllIndex = nextIndex - 1;
    sentAllNanos = nowNanos;
  }

  /** Whether the peer is not needed, and only lacks the newest entries. */
  public boolean isSpare() {
    return spare && state == State.REPLICATE && sentAllIndex == nextIndex - 1;
  }

  public long sentAllNanos() {
    return sentAllNanos;
  }

  /** The highest commit index the peer was told, as far as it could follow it. */
  public long toldCommit() {
    return toldCommit;
  }

  public void toldCommit(long index) {
    toldCommit = Math.max(toldCommit, index);
  }

  /** The peer reports that a message is still arriving. */
  public void receivesFragments() {
    fragmentNanos = lastHeardNanos;
  }

  /** Whether an append has waited for an election timeout, and not because the link is narrow. */
  public boolean waitsForItsDisk(long nowNanos) {
    return Math.min(inflights.ageNanos(nowNanos), nowNanos - fragmentNanos)
        >= limits.electionTimeoutNanos();
  }

  /** The commit index in the peer's heartbeats. It is never above what the peer acknowledged. */
  public long confirmedCommit() {
    return confirmedCommit;
  }

  /** Raises {@link #confirmedCommit} as far as the leader's commit index allows. */
  public void confirm(long commitIndex) {
    confirmedCommit = Math.min(matchIndex, commitIndex);
  }

  /** Entries for the peer are being read from storage under this ticket; 0 when none are. */
  public long fetchTicket() {
    return fetchTicket;
  }

  public void readsSnapshot(boolean reads) {
    readsSnapshot = reads;
  }

  /**
   * Whether the peer waits for the leader's storage: for entries, or a snapshot that it accepts.
   */
  public boolean needsStorage() {
    return fetchTicket != 0 || (state == State.SNAPSHOT && readsSnapshot && !needsNewerSnapshot);
  }

  public void fetching(long ticket) {
    fetchTicket = ticket;
  }

  public void fetchEnded() {
    fetchTicket = 0;
  }

  @Override
  public String toString() {
    return peer + " " + state + " match=" + matchIndex + " next=" + nextIndex;
  }
}
