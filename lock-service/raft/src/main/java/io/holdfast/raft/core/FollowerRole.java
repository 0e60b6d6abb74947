package io.holdfast.raft.core;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.log.ConflictSearch;
import io.holdfast.raft.message.MatchResult;
import io.holdfast.raft.message.MatchResult.IndexNotMatched;
import io.holdfast.raft.message.MatchResult.Matched;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.AppendEntriesReply;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.message.Message.HeartbeatReply;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.raft.message.Message.InstallSnapshotReply;
import java.util.List;

/** What a peer does with the messages of its term's leader (Raft paper §5.3, §7). */
final class FollowerRole {
  private final RaftState state;
  private long nextReceiptNanos;
  private long attestedBeforeRollback;

  FollowerRole(RaftState state) {
    this.state = state;
    this.nextReceiptNanos = state.now();
  }

  /** How far this peer has attested its log before its disk was put back; 0 if it never was. */
  long attestedBeforeRollback() {
    return attestedBeforeRollback;
  }

  /** AppendEntries as the receiver implements it (figure 2); the term was compared before. */
  void onAppendEntries(PeerId from, AppendEntries request) {
    state.metLeader(request.leaderCommit());
    if (request.previous().index() < state.commitIndex()) {
      // The request is late, or the leader does not know this peer's log yet. Up to the commit
      // index all logs agree.
      attest(from, request, new Matched(state.commitIndex()));
      return;
    }
    long coveredLast = request.previous().index() + request.entries().size();
    MatchResult result =
        ConflictSearch.compare(state.log(), request.previous(), coveredLast, state.commitIndex());
    if (!(result instanceof Matched matched)) {
      state.outbox.send(
          from,
          new AppendEntriesReply(state.currentTerm(), request.previous(), result, request.round()));
      return;
    }
    accept(request.entries());
    state.matchedWithLeader(coveredLast);
    // Commit no further than this request reaches: the entries behind it were not compared (§5.3).
    state.commitTo(Math.max(state.commitIndex(), Math.min(request.leaderCommit(), coveredLast)));
    attest(from, request, matched);
  }

  private void attest(PeerId to, AppendEntries request, Matched matched) {
    state.sendWhenDurable(
        to,
        new AppendEntriesReply(state.currentTerm(), request.previous(), matched, request.round()));
  }

  /**
   * Drops the log from the first conflict on. It keeps entries that agree, because a late request
   * may end before them.
   */
  private void accept(List<Entry> entries) {
    for (Entry entry : entries) {
      long index = entry.index();
      if (index <= state.log().lastIndex()) {
        if (state.log().contains(entry.id())) {
          continue;
        }
        state.truncateFrom(index);
      }
      state.append(entry);
    }
  }

  /**
   * The leader sends no higher commit index than this peer has acknowledged. But the peer may have
   * lost those entries since, and taken others from a deposed leader. So it commits only what it
   * has compared with this leader. If that is less, it does not confirm the round, and the leader
   * compares the logs. If the log does not even reach the commit index, the disk was put back to an
   * earlier state.
   */
  void onHeartbeat(PeerId from, Heartbeat heartbeat) {
    if (heartbeat.commit() > state.log().lastIndex()
        && state.configuration().founding() != 0
        && state.takeForAnotherStore()) {
      attestedBeforeRollback = heartbeat.commit();
    }
    long compared = Math.min(heartbeat.commit(), state.matchedWithLeader());
    state.commitTo(Math.max(state.commitIndex(), compared));
    boolean follows = heartbeat.commit() <= state.commitIndex();
    if (!follows) {
      state.outbox.send(from, new HeartbeatReply(state.currentTerm(), 0));
    } else if (heartbeat.round() != Heartbeat.COMMIT_NOTICE) {
      state.outbox.send(from, new HeartbeatReply(state.currentTerm(), heartbeat.round()));
    }
  }

  /**
   * Replaces the heartbeats that wait behind a large message. The reply is a refusal at index 0,
   * which leaders of every release take as a sign of life and otherwise ignore. A peer that knows
   * no leader sends it too, because the message may be from one. {@link StallWatch} bounds how long
   * this protects the leader.
   */
  void onPartialMessage(PeerId from) {
    if (from.equals(state.leader())) {
      state.clock.leaderContact(state.now());
    } else if (state.leader() != null || state.isRestored()) {
      return;
    }
    if (state.now() - nextReceiptNanos >= 0) {
      nextReceiptNanos = state.now() + state.timing.heartbeatNanos();
      MatchResult nothing = new IndexNotMatched(state.log().lastIndex());
      state.outbox.send(
          from, new AppendEntriesReply(state.currentTerm(), EntryId.NONE, nothing, 0));
    }
  }

  void onInstallSnapshot(PeerId from, InstallSnapshot request) {
    boolean known = request.snapshot().last().index() <= state.commitIndex();
    if (!known && state.log().contains(request.snapshot().last())) {
      // The log holds what the snapshot covers; the entries after it stay (§7).
      state.commitTo(request.snapshot().last().index());
      known = true;
    }
    if (known) {
      attestSnapshot(from, request.snapshot().id(), request.round());
    } else {
      state.outbox.chunkReceived(new Ready.ReceivedChunk(from, request));
    }
  }

  /**
   * Tells the leader that this peer holds everything the snapshot covers, as soon as that is
   * durable.
   */
  void attestSnapshot(PeerId to, SnapshotId snapshot, long round) {
    state.sendWhenDurable(
        to,
        new InstallSnapshotReply(state.currentTerm(), snapshot, snapshot.sizeBytes(), true, round));
  }
}
