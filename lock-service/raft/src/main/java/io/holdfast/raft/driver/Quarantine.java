package io.holdfast.raft.driver;

import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.FoundingRequest;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.message.Sender;
import java.util.SortedSet;

/**
 * The state of a peer whose damaged store is still in place. Its core hears no leader or candidate,
 * and nothing is stored. The peer thus counts in no quorum, so a quorum that a leader confirms
 * meanwhile is one without it. After that confirmation it continues as a peer that lost its store.
 */
final class Quarantine {
  private final SortedSet<Long> clusters;
  private boolean confirmed;

  /**
   * @param clusters the cluster identities that the damaged store names
   */
  Quarantine(SortedSet<Long> clusters) {
    this.clusters = clusters;
  }

  /**
   * Whether a leader of this peer's cluster sent the message. If the store no longer names an
   * identity, only the transport's check of the cluster id remains. A cluster without an identity
   * cannot readmit a lost store.
   */
  boolean isFromOwnLeader(Sender sender, Message message) {
    return message instanceof Heartbeat
        && sender.founding() != 0
        && (clusters.isEmpty() || clusters.contains(sender.founding()));
  }

  /** The leader may be missing from this peer's list of peers. */
  static boolean bringsAddresses(Message message) {
    return message instanceof FoundingRequest request && request.isIntroduction();
  }

  void confirm() {
    confirmed = true;
  }

  /** Whether the damaged store may be set aside. */
  boolean isConfirmed() {
    return confirmed;
  }
}
