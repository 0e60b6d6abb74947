package io.holdfast.cli.admin;

import io.holdfast.api.MemberRole;
import io.holdfast.api.MemberRow;
import io.holdfast.api.Reply.MemberList;
import io.holdfast.cli.http.Members;
import java.util.Optional;

/**
 * The order in which one member replaces another. The next step follows from the list of members
 * alone, so an interrupted replacement continues where it stopped.
 *
 * <p>The new peer catches up as a learner, which costs no majority. A running old peer leaves last.
 * A silent one leaves before the promotion, which would otherwise raise the quorum.
 */
record Replacement(String oldPeer, String newPeer, String peerAddress, String clientAddress) {
  /** The lag at which the leader promotes a learner. A voter may lag more under load. */
  private static final long LAG_MAX = 256;

  enum Step {
    AWAIT_CHANGE,
    AWAIT_STOP,
    ADD,
    AWAIT_CATCH_UP,
    PROMOTE,
    REMOVE,
    DONE
  }

  Step next(MemberList members) {
    Optional<MemberRow> old = Members.named(oldPeer, members);
    Optional<MemberRow> added = Members.named(newPeer, members);
    if (members.changing()) {
      return Step.AWAIT_CHANGE;
    }
    if (added.isEmpty() && old.isPresent() && old.get().peerAddress().equals(peerAddress)) {
      return Members.responds(old.get()) ? Step.AWAIT_STOP : Step.REMOVE;
    }
    if (added.isEmpty()
        || !added.get().peerAddress().equals(peerAddress)
        || !added.get().clientAddress().equals(clientAddress)) {
      return Step.ADD; // which the leader refuses if the ID belongs to another member
    }
    MemberRow fresh = added.get();
    boolean votes = fresh.role() == MemberRole.VOTER;
    if (votes && old.isEmpty()) {
      return Step.DONE;
    }
    if (!Members.responds(fresh) || (!votes && fresh.lag() > LAG_MAX)) {
      return Step.AWAIT_CATCH_UP;
    }
    return !votes && (old.isEmpty() || Members.responds(old.get())) ? Step.PROMOTE : Step.REMOVE;
  }

  boolean hasOld(MemberList members) {
    return Members.named(oldPeer, members).isPresent();
  }

  /** For people. */
  String describe(Step step, MemberList members) {
    Optional<MemberRow> fresh = Members.named(newPeer, members);
    return switch (step) {
      case AWAIT_CHANGE -> "waiting for another membership change";
      case AWAIT_STOP ->
          "waiting for " + oldPeer + " to stop, because " + newPeer + " takes its address";
      case ADD ->
          fresh.isEmpty()
              ? "adding " + newPeer + " as a learner"
              : newPeer + " is a member with other addresses";
      case AWAIT_CATCH_UP ->
          fresh.filter(Members::responds).isPresent()
              ? "waiting for " + newPeer + " to catch up (lag " + fresh.get().lag() + ")"
              : "waiting for " + newPeer + " to respond at " + peerAddress + " and load the state";
      case PROMOTE -> "promoting " + newPeer;
      case REMOVE -> "removing " + oldPeer;
      case DONE ->
          newPeer
              + " has replaced "
              + oldPeer
              + "; update cluster.peers and the clients' endpoints. "
              + voters(members);
    };
  }

  /** If the new peer was a voter already, one was only removed, as in a resumed replacement. */
  private static String voters(MemberList members) {
    long count = members.members().stream().filter(it -> it.role() == MemberRole.VOTER).count();
    String text = "The cluster has " + count + " voter(s)";
    return count % 2 == 1
        ? text
        : text + ". Warning: that tolerates no more failures than " + (count - 1) + "; add a voter";
  }
}
