package io.holdfast.service;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Whether this peer takes requests, and why not. */
final class Admission {
  /** A busy disk may answer late, and the peer still serves. */
  private static final long DISK_WAIT_NANOS_MAX = 5_000_000_000L;

  private final PeerContext context;
  private final PendingCalls calls;
  private final Subscriptions subscriptions;
  private boolean stopping;
  private @Nullable String degradedReason;
  private volatile @Nullable String shortage;

  Admission(PeerContext context, PendingCalls calls, Subscriptions subscriptions) {
    this.context = context;
    this.calls = calls;
    this.subscriptions = subscriptions;
  }

  /**
   * @return false if it was stopping already
   */
  boolean stop() {
    boolean began = !stopping;
    stopping = true;
    return began;
  }

  /** The node takes no part any more. */
  void degrade(String reason) {
    degradedReason = reason;
  }

  boolean isDegraded() {
    return degradedReason != null;
  }

  /**
   * Any thread.
   *
   * @param what is short; empty if nothing is
   */
  void refuseGrowth(Optional<String> what) {
    shortage = what.orElse(null);
  }

  boolean isShort() {
    return shortage != null;
  }

  /**
   * Why the request is refused for lack of memory or disk, or null if it is not. What the leader
   * serves is up to the leader: all peers store it anyway.
   */
  Reply.@Nullable Failed shortageFor(Request request) {
    String what = shortage;
    boolean isServedHere = context.isReady() || request.op().kind() == Op.Kind.HERE;
    return what == null || !isServedHere || !request.op().isGrowing()
        ? null
        : Refusals.shortage(what);
  }

  /** Why a client's request that needs the leader is refused, or null if it is not. */
  Reply.@Nullable Failed refusal(ClientChannel channel, String client, Request request) {
    PeerServiceSettings.Bounds bounds = context.settings().bounds();
    if (stopping) {
      return Refusals.notTaken(ErrorCode.UNAVAILABLE);
    }
    if (degradedReason != null) {
      return Refusals.degraded(degradedReason);
    }
    if (!context.isMember()) {
      return Refusals.notMember(context.isRemoved());
    }
    if (calls.count() >= bounds.callsMax()) {
      return Refusals.notTaken(ErrorCode.OVERLOADED);
    }
    if (request instanceof Request.Attach attach
        && !subscriptions.hasRoomToAttach(attach.session())) {
      return Refusals.limit("session", bounds.attachmentsMax(), "attached sessions");
    }
    return subscriptions.refusalOfWait(request, channel, client);
  }

  /** Why a request that another peer forwarded is refused, or null if it is not. */
  @Nullable ErrorCode refusalOfForwarded() {
    PeerServiceSettings.Bounds bounds = context.settings().bounds();
    if (stopping) {
      return ErrorCode.NO_LEADER;
    }
    boolean isFull = calls.count() >= bounds.callsMax() + bounds.forwardedMax();
    return isFull || degradedReason != null ? ErrorCode.OVERLOADED : null;
  }

  /** What health checks are told. */
  PeerState state() {
    if (degradedReason != null) {
      return new PeerState(false, false, degradedReason);
    }
    if (stopping) {
      return new PeerState(true, false, "is stopping");
    }
    if (!context.isMember()) {
      return new PeerState(
          true,
          false,
          context.isRemoved()
              ? "is no member of the cluster"
              : "waits to hear from the leader; a new peer is added with 'holdfast member add'");
    }
    if (context.node().core().diskWaitNanos() >= DISK_WAIT_NANOS_MAX
        || context.node().lacksRejectedSnapshot()) {
      String what = shortage;
      return new PeerState(true, false, "waits for its disk" + (what == null ? "" : ": " + what));
    }
    if (context.isReady()) {
      return new PeerState(true, true, "leads", Optional.ofNullable(shortage));
    }
    if (context.leader() == null || context.isSelf(context.leader())) {
      Optional<String> waitsFor = context.node().status().waitsFor();
      return new PeerState(
          true, false, waitsFor.map(it -> "takes no part: " + it).orElse("knows no leader"));
    }
    return new PeerState(true, true, "follows " + context.leader(), Optional.ofNullable(shortage));
  }
}
