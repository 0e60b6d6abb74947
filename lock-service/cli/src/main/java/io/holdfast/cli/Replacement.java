package io.holdfast.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

/**
 * The order in which one member replaces another. The next step follows from the list of members
 * alone, so an interrupted replacement continues where it stopped.
 *
 * <p>The new peer catches up as a learner, which costs no majority. A running old peer leaves last.
 * A silent one leaves before the promotion, which would otherwise raise the quorum.
 */
record Replacement(String oldPeer, String newPeer, String peerAddress, String clientAddress) {
  private static final long SILENT_MILLIS_MAX = 2_000;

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

  /**
   * @param members the response to {@code GET /v1/members}
   */
  Step next(JsonNode members) {
    JsonNode old = row(members, oldPeer);
    JsonNode fresh = row(members, newPeer);
    if (members.path("changing").asBoolean()) {
      return Step.AWAIT_CHANGE;
    }
    if (fresh.isMissingNode() && old.path("peerAddress").asText().equals(peerAddress)) {
      return responds(old) ? Step.AWAIT_STOP : Step.REMOVE;
    }
    if (!fresh.path("peerAddress").asText().equals(peerAddress)
        || !fresh.path("clientAddress").asText().equals(clientAddress)) {
      return Step.ADD; // which the leader refuses if the ID belongs to another member
    }
    boolean votes = fresh.path("role").asText().equals("voter");
    if (votes && old.isMissingNode()) {
      return Step.DONE;
    }
    if (!responds(fresh) || (!votes && fresh.path("lag").asLong() > LAG_MAX)) {
      return Step.AWAIT_CATCH_UP;
    }
    return !votes && (old.isMissingNode() || responds(old)) ? Step.PROMOTE : Step.REMOVE;
  }

  boolean hasOld(JsonNode members) {
    return !row(members, oldPeer).isMissingNode();
  }

  /** For people. */
  String describe(Step step, JsonNode members) {
    JsonNode fresh = row(members, newPeer);
    return switch (step) {
      case AWAIT_CHANGE -> "waiting for another membership change";
      case AWAIT_STOP ->
          "waiting for " + oldPeer + " to stop, because " + newPeer + " takes its address";
      case ADD ->
          fresh.isMissingNode()
              ? "adding " + newPeer + " as a learner"
              : newPeer + " is a member with other addresses";
      case AWAIT_CATCH_UP ->
          responds(fresh)
              ? "waiting for " + newPeer + " to catch up (lag " + fresh.path("lag").asLong() + ")"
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
  private static String voters(JsonNode members) {
    long count = members.findValuesAsText("role").stream().filter("voter"::equals).count();
    String text = "The cluster has " + count + " voter(s)";
    return count % 2 == 1
        ? text
        : text + ". Warning: that tolerates no more failures than " + (count - 1) + "; add a voter";
  }

  /** A new leader counts silence from its election, but knows no log of a peer it has not heard. */
  private static boolean responds(JsonNode member) {
    return member.path("matchIndex").asLong() > 0
        && member.path("silentMillis").asLong() < SILENT_MILLIS_MAX;
  }

  private static JsonNode row(JsonNode members, String peer) {
    for (JsonNode member : members.path("members")) {
      if (member.path("peer").asText().equals(peer)) {
        return member;
      }
    }
    return MissingNode.getInstance();
  }
}
