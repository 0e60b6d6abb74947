package io.holdfast.client.internal;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.util.HashSet;
import java.util.Set;

/**
 * What a peer owes on one line, and since when. <b>Only an answer that needed a quorum counts as
 * service.</b> A peer that is cut off from the others still sends events, refusals and what it
 * knows by itself.
 */
final class Dues {
  /** The requests in flight that the peer answers without a quorum. */
  private final Set<Long> local = new HashSet<>();

  private int inFlight;
  private long silentSinceNanos;
  private boolean owesService;
  private long unservedSinceNanos;
  private long usualSilenceNanos;

  void asked(long id, Request request, long nowNanos) {
    if (inFlight++ == 0) {
      silentSinceNanos = nowNanos;
    }
    if (request.op().kind() == Op.Kind.HERE || request.stale()) {
      local.add(id);
    } else if (!owesService) {
      owesService = true;
      unservedSinceNanos = nowNanos;
    }
  }

  /** Messages have arrived. */
  void heard(long nowNanos) {
    if (inFlight > 0) {
      usualSilenceNanos = Math.max(nowNanos - silentSinceNanos, usualSilenceNanos / 2);
    }
    silentSinceNanos = nowNanos;
  }

  /** Returns whether the answer is service. After any other, service that was owed stays owed. */
  boolean answered(long id, Reply reply, long nowNanos) {
    inFlight = Math.max(0, inFlight - 1);
    boolean wasLocal = !local.isEmpty() && local.remove(id);
    boolean refused =
        reply instanceof Reply.Failed failed && failed.error() != ErrorCode.SESSION_EXPIRED;
    if (wasLocal || refused) {
      return false;
    }
    owesService = inFlight > local.size();
    unservedSinceNanos = nowNanos;
    return true;
  }

  boolean isOwing() {
    return owesService || inFlight > 0;
  }

  /** How long the peer has sent nothing at all while it owed an answer. */
  long silentNanos(long nowNanos) {
    return inFlight > 0 ? nowNanos - silentSinceNanos : 0;
  }

  /** How long the peer has been silent, or has owed service without giving any. */
  long waitedNanos(long nowNanos) {
    return Math.max(silentNanos(nowNanos), owesService ? nowNanos - unservedSinceNanos : 0);
  }

  /** The longest of the recent waits for an answer, which follows the network and the load. */
  long usualSilenceNanos() {
    return usualSilenceNanos;
  }
}
