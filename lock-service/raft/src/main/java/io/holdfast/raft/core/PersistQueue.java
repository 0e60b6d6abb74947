package io.holdfast.raft.core;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.log.DurableMark;
import io.holdfast.raft.log.RaftLog;
import io.holdfast.raft.message.MatchResult.Matched;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.AppendEntriesReply;
import io.holdfast.raft.message.Message.InstallSnapshotReply;
import io.holdfast.raft.spi.LogStorage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the changes of the next batch, numbers batches, and holds back messages that claim
 * something is durable until it is.
 */
final class PersistQueue {
  /**
   * With this many batches in flight, a new term or vote alone starts no further one. Elections may
   * raise the term without end while a disk hangs, and only the last one matters.
   */
  static final int HARD_STATE_BATCHES_MAX = 16;

  private record Held(long batchNumber, long term, PeerId to, Message message) {}

  private final RaftLog log;
  private final DurableMark mark;
  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private @Nullable HardState hardState;
  private @Nullable EntryId head;
  private long truncateFrom;
  private long firstUnsaved;
  private long storedLast;
  private long lastEmitted;
  private long lastDurable;

  /** The batch that holds the newest term and vote. */
  private long hardStateBatch;

  /**
   * @param storedLast the last index of the log in storage
   */
  PersistQueue(RaftLog log, long storedLast) {
    this.log = log;
    this.mark = new DurableMark(log.lastIndex());
    this.storedLast = storedLast;
    this.firstUnsaved = log.lastIndex() + 1;
  }

  void hardState(HardState state) {
    hardState = state;
    hardStateBatch = coveringBatch();
  }

  /** Whether the newest term and vote become durable with this batch. */
  boolean completesHardState(long batchNumber) {
    return !isHardStateDurable() && batchNumber >= hardStateBatch;
  }

  boolean isHardStateDurable() {
    return isDurable(hardStateBatch);
  }

  /** The log no longer holds the entries up to {@code newHead}. */
  void compacted(EntryId newHead) {
    head = newHead;
  }

  void truncatedFrom(long index) {
    mark.truncatedFrom(index);
    firstUnsaved = Math.min(firstUnsaved, index);
    if (index <= storedLast) {
      truncateFrom = truncateFrom == 0 ? index : Math.min(truncateFrom, index);
    }
  }

  /** The log starts anew after a durable snapshot. */
  void replacedBy(EntryId newHead) {
    mark.resetTo(newHead.index());
    head = newHead;
    truncateFrom = storedLast > newHead.index() ? newHead.index() + 1 : 0;
    firstUnsaved = newHead.index() + 1;
  }

  long durableIndex() {
    return mark.durableIndex();
  }

  long oldestAgeNanos(long nowNanos) {
    return mark.oldestAgeNanos(nowNanos);
  }

  /** Whether nothing is waiting for storage. */
  boolean isSettled() {
    return !isDirty() && lastDurable == lastEmitted;
  }

  /** The number of the batch whose durability covers everything that changed so far. */
  long coveringBatch() {
    return isDirty() ? lastEmitted + 1 : lastEmitted;
  }

  boolean isDurable(long batchNumber) {
    return lastDurable >= batchNumber;
  }

  /**
   * Holds a message until everything that changed so far is durable. Peers ask again and again
   * while a disk hangs, so each batch keeps one message of each kind for each receiver. Messages of
   * earlier terms would never leave, and are dropped.
   */
  void hold(long term, PeerId to, Message message) {
    while (!held.isEmpty() && held.peekFirst().term() < term) {
      held.removeFirst();
    }
    Held next = new Held(coveringBatch(), term, to, message);
    Held former = removeAlike(next);
    boolean isOutdated = former != null && attested(former.message()) > attested(message);
    held.addLast(isOutdated ? former : next);
  }

  private @Nullable Held removeAlike(Held next) {
    Iterator<Held> newestFirst = held.descendingIterator();
    while (newestFirst.hasNext()) {
      Held other = newestFirst.next();
      if (other.batchNumber() != next.batchNumber()) {
        return null;
      }
      if (other.to().equals(next.to()) && other.message().getClass() == next.message().getClass()) {
        newestFirst.remove();
        return other;
      }
    }
    return null;
  }

  /** How far a message attests the log. The answer to a late request attests less. */
  private static long attested(Message message) {
    if (message instanceof InstallSnapshotReply reply) {
      return reply.snapshot().last().index();
    }
    return message instanceof AppendEntriesReply reply && reply.result() instanceof Matched matched
        ? matched.matchIndex()
        : 0;
  }

  private boolean isDirty() {
    return hardState != null || isLogDirty();
  }

  private boolean isLogDirty() {
    return head != null || truncateFrom != 0 || log.lastIndex() >= firstUnsaved;
  }

  /** The next batch, or null when none is due. */
  LogStorage.@Nullable Batch takeBatch(long nowNanos) {
    boolean isBacklogged = lastEmitted - lastDurable >= HARD_STATE_BATCHES_MAX;
    if (isBacklogged ? !isLogDirty() : !isDirty()) {
      return null;
    }
    long last = log.lastIndex();
    List<Entry> entries =
        last >= firstUnsaved ? log.slice(firstUnsaved, last, Long.MAX_VALUE) : List.of();
    LogStorage.Batch batch =
        new LogStorage.Batch(++lastEmitted, hardState, head, truncateFrom, entries);
    mark.emitted(lastEmitted, last, nowNanos);
    hardState = null;
    head = null;
    truncateFrom = 0;
    firstUnsaved = last + 1;
    storedLast = last;
    return batch;
  }

  /**
   * Everything up to this batch is durable.
   *
   * @return the messages of the current term that may leave now; promises of an earlier term are of
   *     no use to any peer
   */
  List<Outbound> durable(long batchNumber, long currentTerm) {
    if (batchNumber > lastEmitted) {
      throw new IllegalStateException(
          "storage acknowledged batch " + batchNumber + ", the last one was " + lastEmitted);
    }
    lastDurable = Math.max(lastDurable, batchNumber);
    mark.acknowledged(batchNumber);
    List<Outbound> released = new ArrayList<>();
    while (!held.isEmpty() && held.peekFirst().batchNumber() <= lastDurable) {
      Held message = held.removeFirst();
      if (message.term() == currentTerm) {
        released.add(new Outbound(List.of(message.to()), message.message()));
      }
    }
    return released;
  }
}
