package io.holdfast.service.call;

import io.holdfast.api.Request;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.service.context.PeerContext;
import java.util.Optional;
import java.util.Set;

/** What any peer can tell about a request to change the members, without being the leader. */
public final class MemberChecks {
  private MemberChecks() {}

  /** Whether the request would make the other peers send to an address where this one is not. */
  public static boolean cutsOff(PeerContext context, Request request) {
    if (!(request instanceof Request.MoveMember move)) {
      return false;
    }
    RaftCore core = context.node().core();
    return peerOf(move.peer()).filter(context::isSelf).isPresent()
        && !core.configuration().voters().equals(Set.of(context.self()))
        && core.contacts().stream()
            .anyMatch(
                it -> context.isSelf(it.id()) && !it.peerAddress().equals(move.peerAddress()));
  }

  /** The peer that a request names by its number, with or without the prefix. */
  public static Optional<PeerId> peerOf(String text) {
    try {
      return Optional.of(
          new PeerId(Integer.parseInt(text.startsWith("peer-") ? text.substring(5) : text)));
    } catch (IllegalArgumentException notOne) {
      return Optional.empty();
    }
  }
}
