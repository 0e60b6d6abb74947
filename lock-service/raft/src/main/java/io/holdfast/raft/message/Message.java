package io.holdfast.raft.message;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.wire.Numbered;
import java.util.List;

/**
 * A message from one peer to another. Every message may be lost, doubled, delayed or overtaken.
 * Sender, cluster and format version travel in the frame around the message, so that one encoding
 * serves every receiver.
 */
public sealed interface Message {
  /** Which message this is, for an exhaustive switch. */
  Kind kind();

  /** The kinds of message, with their numbers on the wire. */
  enum Kind implements Numbered {
    PRE_VOTE_REQUEST(1),
    PRE_VOTE_REPLY(2),
    VOTE_REQUEST(3),
    VOTE_REPLY(4),
    APPEND_ENTRIES(5),
    APPEND_ENTRIES_REPLY(6),
    HEARTBEAT(7),
    HEARTBEAT_REPLY(8),
    INSTALL_SNAPSHOT(9),
    INSTALL_SNAPSHOT_REPLY(10),
    TIMEOUT_NOW(11),
    APPLICATION_MESSAGE(12),
    FOUNDING_REQUEST(13),
    FOUNDING_REPLY(14);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    @Override
    public int number() {
      return number;
    }

    /** Whether it proves that its sender has received a message of its receiver. */
    public boolean isReply() {
      return switch (this) {
        case PRE_VOTE_REPLY,
            VOTE_REPLY,
            APPEND_ENTRIES_REPLY,
            HEARTBEAT_REPLY,
            INSTALL_SNAPSHOT_REPLY,
            FOUNDING_REPLY ->
            true;
        case PRE_VOTE_REQUEST,
            VOTE_REQUEST,
            APPEND_ENTRIES,
            HEARTBEAT,
            INSTALL_SNAPSHOT,
            TIMEOUT_NOW,
            APPLICATION_MESSAGE,
            FOUNDING_REQUEST ->
            false;
      };
    }
  }

  /** The sender's current term; 0 where the term does not matter. */
  long term();

  /**
   * Asks whether the receiver would vote for the sender in {@code campaignTerm} (thesis §9.6).
   * Changes no state of the receiver.
   */
  record PreVoteRequest(long term, long campaignTerm, EntryId lastEntry) implements Message {
    @Override
    public Kind kind() {
      return Kind.PRE_VOTE_REQUEST;
    }
  }

  record PreVoteReply(long term, long campaignTerm, boolean granted) implements Message {
    @Override
    public Kind kind() {
      return Kind.PRE_VOTE_REPLY;
    }
  }

  /**
   * Asks for a vote (Raft paper §5.2).
   *
   * @param leadershipTransfer the leader itself asked the sender to campaign, so that receivers
   *     must not refuse because they hear a leader (thesis §3.10)
   */
  record VoteRequest(long term, EntryId lastEntry, boolean leadershipTransfer) implements Message {
    @Override
    public Kind kind() {
      return Kind.VOTE_REQUEST;
    }
  }

  record VoteReply(long term, boolean granted) implements Message {
    @Override
    public Kind kind() {
      return Kind.VOTE_REPLY;
    }
  }

  /**
   * Replicates entries that follow {@code previous} (§5.3).
   *
   * @param round the newest quorum round the leader has started; an answer confirms it
   */
  record AppendEntries(
      long term, EntryId previous, List<Entry> entries, long leaderCommit, long round)
      implements Message {
    @Override
    public Kind kind() {
      return Kind.APPEND_ENTRIES;
    }
  }

  /**
   * @param previous the position compared by the request that is answered, so that a late answer
   *     can be told from a current one
   */
  record AppendEntriesReply(long term, EntryId previous, MatchResult result, long round)
      implements Message {
    @Override
    public Kind kind() {
      return Kind.APPEND_ENTRIES_REPLY;
    }
  }

  /**
   * A sign of life that carries no entries and no claim about the receiver's log.
   *
   * @param commit at most the receiver's known match index, so that it may be followed unchecked
   * @param round of reads, or {@link #COMMIT_NOTICE}
   */
  record Heartbeat(long term, long commit, long round) implements Message {
    /** In place of a round: the leader only tells its commit index, and needs no reply. */
    public static final long COMMIT_NOTICE = 0;

    @Override
    public Kind kind() {
      return Kind.HEARTBEAT;
    }
  }

  /**
   * @param round of the heartbeat; 0 from a peer that cannot follow, because its store is empty or
   *     it does not know what it promised
   */
  record HeartbeatReply(long term, long round) implements Message {
    @Override
    public Kind kind() {
      return Kind.HEARTBEAT_REPLY;
    }
  }

  /**
   * One chunk of a snapshot (§7).
   *
   * @param offset where {@code chunk} starts, in bytes
   * @param round comes back with the reply, and identifies the chunk; it is no quorum round
   */
  record InstallSnapshot(
      long term, SnapshotDescriptor snapshot, long offset, byte[] chunk, long round)
      implements Message {
    @Override
    public Kind kind() {
      return Kind.INSTALL_SNAPSHOT;
    }
  }

  /**
   * @param nextOffset the first byte the receiver lacks
   * @param installed the receiver's log now starts from this snapshot or a newer one
   */
  record InstallSnapshotReply(
      long term, SnapshotId snapshot, long nextOffset, boolean installed, long round)
      implements Message {
    @Override
    public Kind kind() {
      return Kind.INSTALL_SNAPSHOT_REPLY;
    }
  }

  /**
   * A peer that belongs to no cluster yet asks what the receiver's store holds.
   *
   * @param question comes back with the answer; each round of questions has another one
   * @param founders the founders of the cluster by the sender's configuration, itself included
   * @param founds whether the sender founds it when all have answered that they hold nothing
   */
  record FoundingRequest(long question, Configuration founders, boolean founds) implements Message {
    /** Asks nothing: it tells where members are, so that the receiver can answer them. */
    public static FoundingRequest introducing(Configuration members) {
      return new FoundingRequest(0, members, false);
    }

    public boolean isIntroduction() {
      return question == 0;
    }

    @Override
    public Kind kind() {
      return Kind.FOUNDING_REQUEST;
    }

    @Override
    public long term() {
      return 0;
    }
  }

  /**
   * @param question of the request that is answered
   * @param answer what the sender's store holds
   */
  record FoundingReply(long question, Holding answer) implements Message {
    @Override
    public Kind kind() {
      return Kind.FOUNDING_REPLY;
    }

    @Override
    public long term() {
      return 0;
    }
  }

  /** What a peer answers to one that wants to found a cluster. */
  enum Holding implements Numbered {
    /** Its store is empty, and it was told of the same founders. */
    NOTHING(1),
    /** Its store is empty, and it was told of other founders. */
    OTHER_FOUNDERS(2),
    /**
     * It belongs to a cluster with the asker as a member. The asker will be brought up to date.
     * Also said by an empty peer that hears a cluster, and cannot tell its members yet.
     */
    CLUSTER_WITH_ASKER(3),
    /** It belongs to a cluster without the asker, which has to be added. */
    CLUSTER_WITHOUT_ASKER(4),
    /** It holds a restored backup, and founds a cluster itself. */
    BACKUP(5);

    private final int number;

    Holding(int number) {
      this.number = number;
    }

    @Override
    public int number() {
      return number;
    }
  }

  /** Tells the receiver to campaign at once (thesis §3.10). */
  record TimeoutNow(long term) implements Message {
    @Override
    public Kind kind() {
      return Kind.TIMEOUT_NOW;
    }
  }

  /** Carries bytes of the layer above between peers; the consensus core never looks inside. */
  record ApplicationMessage(byte[] payload) implements Message {
    @Override
    public long term() {
      return 0;
    }

    @Override
    public Kind kind() {
      return Kind.APPLICATION_MESSAGE;
    }
  }
}
