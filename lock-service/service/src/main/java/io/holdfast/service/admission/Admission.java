package io.holdfast.service.admission;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.call.MemberChecks;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.events.ClientEvents;
import io.holdfast.service.forward.Forwarder;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Whether this peer takes requests, and why not.
 *
 * <p>A peer that has reached no leader for two election timeouts is <em>cut off</em>: it refuses at
 * once what needs a leader, and sends its clients away.
 *
 * <p>Without a majority all peers are cut off, and clients have nowhere to go. So the peer sends
 * them away only now and then, and a request that is repeated again and again waits for a leader as
 * it does during an election.
 */
public final class Admission {
  /** A busy disk may answer late, and the peer still serves. */
  private static final long STALL_NANOS_MAX = 5_000_000_000L;

  /** Clients are sent away again and again, because new ones connect. */
  private static final long SEND_AWAY_EVERY_NANOS = 1_000_000_000L;

  /** A cut-off peer does so once in this many times for which a request waits for a leader. */
  private static final int SEND_AWAY_EVERY_HOLDS = 4;

  /** Before its first leader a peer waits this many of them, because the others may be starting. */
  private static final int START_HOLDS = 8;

  private final PeerContext context;
  private final Forwarder forwarder;
  private final PromptRefusals promptRefusals;
  private final long holdNanos;
  private final PendingCalls calls;
  private final ClientEvents events;
  private final ApplyLag lag = new ApplyLag();
  private @Nullable Long sentAwayNanos;
  private @Nullable Long leaderlessSinceNanos;
  private boolean hadLeader;
  private boolean wasCutOff;
  private boolean stopping;
  private @Nullable String degradedReason;
  private volatile @Nullable String shortage;

  public Admission(
      PeerContext context, PendingCalls calls, ClientEvents events, Forwarder forwarder) {
    this.context = context;
    this.forwarder = forwarder;
    this.holdNanos = context.settings().times().holdNanos();
    // A repetition may first wait for one hold, and its client pause for another.
    this.promptRefusals = new PromptRefusals(2 * holdNanos);
    this.calls = calls;
    this.events = events;
  }

  /**
   * @return false if it was stopping already
   */
  public boolean stop() {
    boolean began = !stopping;
    stopping = true;
    return began;
  }

  /** The node takes no part any more. */
  public void degrade(String reason) {
    degradedReason = reason;
  }

  public boolean isDegraded() {
    return degradedReason != null;
  }

  /**
   * Any thread.
   *
   * @param what is short; empty if nothing is
   */
  public void refuseGrowth(Optional<String> what) {
    shortage = what.orElse(null);
  }

  public boolean isShort() {
    return shortage != null;
  }

  /**
   * Why the request is refused for lack of memory or disk, or null if it is not. What the leader
   * serves is up to the leader: all peers store it anyway.
   */
  public Reply.@Nullable Failed shortageFor(Request request) {
    String what = shortage;
    boolean isServedHere = context.isReady() || request.op().kind() == Op.Kind.HERE;
    return what == null || !isServedHere || !request.op().isGrowing()
        ? null
        : Refusals.shortage(what);
  }

  /** Why a client's request that needs the leader is refused, or null if it is not. */
  public Reply.@Nullable Failed refusal(ClientChannel channel, String client, Request request) {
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
    if (MemberChecks.cutsOff(context, request)) {
      return Reply.Failed.of(
          ErrorCode.UNAVAILABLE,
          context.self() + " would not hear the outcome of its own move; send it to another peer");
    }
    if (isCutOff() && promptRefusals.admit(client, request, context.nowNanos())) {
      return Refusals.cutOff().withLeader(context.leaderHint());
    }
    if (calls.count() >= bounds.callsMax()) {
      return Refusals.notTaken(ErrorCode.OVERLOADED);
    }
    if (request instanceof Request.Attach attach && !events.hasRoomToAttach(attach.session())) {
      return Refusals.limit("session", bounds.attachmentsMax(), "attached sessions");
    }
    return events.refusalOfWait(request, channel, client);
  }

  /** Why a request that another peer forwarded is refused, or null if it is not. */
  public @Nullable ErrorCode refusalOfForwarded() {
    PeerServiceSettings.Bounds bounds = context.settings().bounds();
    if (stopping) {
      return ErrorCode.NO_LEADER;
    }
    boolean isFull = calls.count() >= bounds.callsMax() + bounds.forwardedMax();
    return isFull || degradedReason != null ? ErrorCode.OVERLOADED : null;
  }

  /** Follows the contact with the leader, and ends the calls that wait for it in vain. */
  public void endTurn() {
    long now = context.nowNanos();
    if (context.leader() != null) {
      hadLeader = true;
      leaderlessSinceNanos = null;
    } else if (leaderlessSinceNanos == null) {
      leaderlessSinceNanos = now;
    }
    if (isCutOff() != wasCutOff) {
      wasCutOff = !wasCutOff;
      if (wasCutOff) {
        sentAwayNanos = null;
        calls.abandonForwarded();
      } else {
        promptRefusals.clear();
        calls.leadershipChanged();
      }
    }
    if (!context.isReady() && context.node().core().diskWaitNanos() >= holdNanos) {
      Reply.Failed unknown = Refusals.outcomeUnknown("this peer is waiting for its disk");
      calls.tries().abandonOlderThan(holdNanos, unknown.withReason(Reply.Failed.DISK_STALLED));
    }
  }

  public boolean isCutOff() {
    if (!context.settings().failsFast()) {
      return false;
    }
    if (context.leader() != null) {
      return forwarder.isLeaderUnreachable();
    }
    Long since = leaderlessSinceNanos;
    return since != null && context.nowNanos() - since >= holdNanos * (hadLeader ? 1 : START_HOLDS);
  }

  /** A client got an answer that knows the log up to this index. */
  public void answeredAsOf(long index) {
    lag.leaderApplied(index, context.reachedIndex(), context.nowNanos());
  }

  /**
   * Why a request is not forwarded to the leader, or null if it is. Clients hear of grants from the
   * entries that this peer applies. If it applies none and still passed on keep-alives, a lock
   * would stay with a client that does not know it.
   */
  public Reply.@Nullable Failed refusalToForward() {
    String reason = stallReason();
    String code = isDiskStalled() ? Reply.Failed.DISK_STALLED : Reply.Failed.LAGGING;
    return reason == null ? null : Refusals.stalled(code, reason).withLeader(context.leaderHint());
  }

  /** The clients to send away in this turn, because this peer forwards nothing; null if none. */
  public @Nullable Predicate<ClientChannel> clientsToSendAway() {
    if (context.isReady() || degradedReason != null) {
      return null;
    }
    if (isSendAwayDue(SEND_AWAY_EVERY_NANOS) && stallReason() != null) {
      sentAwayNanos = context.nowNanos();
      return channel -> true;
    }
    if (isSendAwayDue(SEND_AWAY_EVERY_HOLDS * holdNanos) && isCutOff() && context.isMember()) {
      sentAwayNanos = context.nowNanos();
      return ClientChannel::canResume;
    }
    return null;
  }

  private boolean isSendAwayDue(long everyNanos) {
    Long last = sentAwayNanos;
    return last == null || context.nowNanos() - last >= everyNanos;
  }

  private boolean isDiskStalled() {
    return context.node().core().diskWaitNanos() >= STALL_NANOS_MAX
        || context.node().lacksRejectedSnapshot();
  }

  private @Nullable String stallReason() {
    if (isDiskStalled()) {
      String what = shortage;
      return "is waiting for its disk" + (what == null ? "" : ": " + what);
    }
    boolean isBehind = lag.nanos(context.reachedIndex(), context.nowNanos()) >= STALL_NANOS_MAX;
    return isBehind && context.leader() != null ? "is behind the leader" : null;
  }

  /** What health checks are told. */
  public PeerState state() {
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
              ? "is not a member of the cluster"
              : context
                  .node()
                  .core()
                  .waitsFor()
                  .map(it -> "is not participating: " + it)
                  .orElse(
                      "is waiting to hear from the leader; a new peer is added with 'holdfast"
                          + " member add'"));
    }
    String stalled = stallReason();
    if (stalled != null) {
      return new PeerState(true, false, stalled);
    }
    if (context.isReady()) {
      return new PeerState(true, true, "leads", Optional.ofNullable(shortage));
    }
    if (context.leader() == null || context.isSelf(context.leader())) {
      Optional<String> waitsFor = context.node().status().waitsFor();
      String moved = context.node().core().addressDifference().map(it -> "; " + it).orElse("");
      return new PeerState(
          true,
          false,
          waitsFor.map(it -> "is not participating: " + it).orElse("has no leader" + moved));
    }
    if (isCutOff()) {
      return new PeerState(true, false, "hears " + context.leader() + " but cannot reach it");
    }
    return new PeerState(true, true, "follows " + context.leader(), Optional.ofNullable(shortage));
  }
}
