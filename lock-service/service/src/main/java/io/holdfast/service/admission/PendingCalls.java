package io.holdfast.service.admission;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.raft.PeerId;
import io.holdfast.service.call.Call;
import io.holdfast.service.call.CallSink;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.call.Commands;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.call.Replies;
import io.holdfast.service.context.DeadlineQueue;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.forward.Forwarder;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.metrics.PeerTimer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests without an answer: each is answered once, at the latest when its time is over. If no
 * leader took a request, it waits and is offered again until its time to wait is over. If it may
 * have had an effect, it ends with an unknown outcome.
 */
public final class PendingCalls implements CallSink {
  private final PeerContext context;
  private final Consumer<Call> router;
  private final ReplyTaker replyTaker;
  private final Set<Call> calls = new LinkedHashSet<>();
  private final Map<ClientChannel, Set<Call>> callsOf = new LinkedHashMap<>();
  private final DeadlineQueue<Call> deadlines = new DeadlineQueue<>();
  private final Set<Call> held = new LinkedHashSet<>();
  private final DeadlineQueue<Call> offers = new DeadlineQueue<>();
  private final ClientTurns turns;
  private final PendingTries tries;
  private @Nullable Forwarder forwarder;
  private boolean leadershipChanged;
  private @Nullable PeerId disconnectedLeader;
  private boolean stopping;

  /** Takes the reply to a client of this peer. */
  public interface ReplyTaker {
    void replied(Call call, Call.Origin.Client client, Reply reply, long appliedIndex);
  }

  /**
   * @param router decides which peer serves a call
   */
  public PendingCalls(
      PeerContext context,
      ClientTurns turns,
      Replies replies,
      Consumer<Call> router,
      ReplyTaker replyTaker) {
    this.context = context;
    this.turns = turns;
    this.tries = new PendingTries(context, replies, this);
    this.router = router;
    this.replyTaker = replyTaker;
  }

  public void bind(Forwarder value) {
    forwarder = value;
  }

  private Forwarder forwarder() {
    Forwarder bound = forwarder;
    if (bound == null) {
      throw new IllegalStateException("no forwarder is bound yet");
    }
    return bound;
  }

  /** Accepts a call, which from now on will get an answer. */
  public void track(Call call) {
    calls.add(call);
    call.begin(context.nowNanos());
    turns.began(call.client(), call.weight());
    if (call.origin() instanceof Call.Origin.Client client) {
      callsOf.computeIfAbsent(client.channel(), key -> new LinkedHashSet<>()).add(call);
      setDeadline(call, context.nowNanos() + context.settings().times().answerNanos());
    }
  }

  public PendingTries tries() {
    return tries;
  }

  public int count() {
    return calls.size();
  }

  public int heldCount() {
    return held.size();
  }

  @Override
  public void finish(Call call, Reply reply, long appliedIndex) {
    if (call.isDone()) {
      return;
    }
    if (reply instanceof Reply.Queued queued
        && queued.trying()
        && call.origin() instanceof Call.Origin.Client) {
      // It gives up its turn, which the release that it waits for may need.
      turns.ended(call.client(), call.weight());
      call.setMayHaveEffect(true);
      tries.add(call, queued.session(), appliedIndex);
      return;
    }
    drop(call);
    String trace = call.request().traceparent();
    if (trace != null) {
      context.settings().traces().served(call.traced(trace, reply, context.nowNanos()));
    }
    if (reply instanceof Reply.Failed failed && !call.request().isProbe()) {
      boolean unknown = failed.error() == ErrorCode.OUTCOME_UNKNOWN;
      context.metrics().add(unknown ? PeerCounter.OUTCOMES_UNKNOWN : PeerCounter.REQUESTS_FAILED);
    }
    if (call.origin() instanceof Call.Origin.Client client) {
      context.metrics().record(PeerTimer.REQUEST, context.nowNanos() - call.begunNanos());
      replyTaker.replied(call, client, reply, appliedIndex);
    } else if (call.origin() instanceof Call.Origin.Peer peer) {
      forwarder().answer(peer, reply, appliedIndex);
    }
  }

  @Override
  public void notTaken(Call call, ErrorCode givenUp) {
    offerAgain(call, givenUp, context.settings().times().retryNanos());
  }

  @Override
  public void notTakenByFormerLeader(Call call) {
    // The time that was left for the former leader's answer does not bind the next leader.
    setDeadline(call, call.begunNanos() + context.settings().times().answerNanos());
    offerAgain(call, ErrorCode.NO_LEADER, 0);
  }

  private void offerAgain(Call call, ErrorCode givenUp, long pauseNanos) {
    if (call.isDone()) {
      return;
    }
    if (call.origin() instanceof Call.Origin.Peer) {
      refuseForwarded(call, givenUp);
    } else if (stopping) {
      refuse(call, ErrorCode.UNAVAILABLE);
    } else {
      hold(call, givenUp, context.nowNanos() + pauseNanos);
    }
  }

  /** Keeps a call until there is a leader. */
  public void hold(Call call) {
    hold(call, ErrorCode.NO_LEADER, call.holdUntilNanos());
  }

  /**
   * Tells another peer that its request was not taken, in a way that lets it offer it elsewhere
   * unless this peer has no room.
   */
  public void refuseForwarded(Call call, ErrorCode error) {
    if (error == ErrorCode.OVERLOADED) {
      finish(call, Refusals.notTaken(error), context.appliedIndex());
    } else if (!call.isDone() && call.origin() instanceof Call.Origin.Peer peer) {
      drop(call);
      forwarder().answer(peer, null, context.appliedIndex());
    }
  }

  /** The known leader changed. After this turn, calls that can go to the new one do. */
  public void leadershipChanged() {
    leadershipChanged = true;
  }

  /** Answers that arrive in this turn still count. */
  public void leaderDisconnected(PeerId leader) {
    disconnectedLeader = leader;
  }

  public void endTurn() {
    if (disconnectedLeader != null) {
      abandonForwardedTo(disconnectedLeader);
      disconnectedLeader = null;
    }
    if (leadershipChanged) {
      leadershipChanged = false;
      followLeader();
    }
    long now = context.nowNanos();
    for (Call call = offers.pollDue(now); call != null; call = offers.pollDue(now)) {
      held.remove(call);
      offer(call);
    }
    for (Call call = deadlines.pollDue(now); call != null; call = deadlines.pollDue(now)) {
      timeOut(call);
    }
  }

  /** How long the loop may sleep, counted from the time of the turn. */
  public long untilNextWakeNanos() {
    long now = context.nowNanos();
    return leadershipChanged
        ? 0
        : Math.min(offers.untilFirstNanos(now), deadlines.untilFirstNanos(now));
  }

  /** Whether a request of this client to acquire under this id is still without an answer. */
  public boolean isAsking(ClientChannel channel, RequestRef request) {
    for (Call call : callsOf.getOrDefault(channel, Set.of())) {
      if (request.equals(Commands.acquireOf(call.request()))) {
        return true;
      }
    }
    return false;
  }

  /** The client is gone. Its calls go on, but their answers are dropped. */
  public void closed(ClientChannel channel) {
    Set<Call> orphans = callsOf.get(channel);
    if (orphans != null) {
      List.copyOf(orphans).forEach(this::drop);
    }
  }

  /** No call is held any more, now and later. */
  public void stopHolding(ErrorCode error) {
    stopping = true;
    for (Call call : List.copyOf(held)) {
      if (call.origin() instanceof Call.Origin.Client) {
        refuse(call, error);
      } else {
        refuseForwarded(call, ErrorCode.NO_LEADER);
      }
    }
  }

  /** No response of the leader will come, and this peer will apply nothing. */
  void abandonForwarded() {
    forwarder().underWay().forEach(this::timeOut);
    tries.abandonOlderThan(0, Refusals.outcomeUnknown("this peer is cut off from the leader"));
  }

  /** Answers every call that is left. */
  public void abandon(String reason) {
    for (Call call : List.copyOf(calls)) {
      if (call.mayHaveEffect()) {
        finish(call, Refusals.outcomeUnknown(reason), context.appliedIndex());
      } else {
        refuse(call, ErrorCode.UNAVAILABLE);
      }
    }
  }

  private void hold(Call call, ErrorCode givenUp, long offerAtNanos) {
    boolean tooLate = call.holdUntilNanos() - context.nowNanos() <= 0;
    boolean noRoom = held.size() >= context.settings().bounds().heldMax();
    if (tooLate || noRoom) {
      giveUp(call, noRoom ? ErrorCode.OVERLOADED : givenUp);
      return;
    }
    call.setGivenUp(givenUp);
    held.add(call);
    boolean beforeEnd = offerAtNanos - call.holdUntilNanos() < 0;
    offers.put(call, beforeEnd ? offerAtNanos : call.holdUntilNanos());
  }

  private void offer(Call call) {
    if (call.holdUntilNanos() - context.nowNanos() <= 0) {
      giveUp(call, call.givenUp());
    } else {
      router.accept(call);
    }
  }

  /**
   * The time to wait is over. A forwarded call is dropped without an answer: the asking peer has
   * its own deadline, and this peer may still become leader of the term in the request.
   */
  private void giveUp(Call call, ErrorCode error) {
    if (call.origin() instanceof Call.Origin.Client) {
      refuse(call, error);
    } else {
      drop(call);
    }
  }

  private void refuse(Call call, ErrorCode error) {
    Reply.Failed reply =
        context
            .node()
            .core()
            .waitsFor()
            .filter(why -> error == ErrorCode.NO_LEADER)
            .map(Refusals::notParticipating)
            .orElseGet(() -> Refusals.notTaken(error));
    finish(call, reply.withLeader(context.leaderHint()), context.appliedIndex());
  }

  /** The client can retry a write during the election. Reads go to the next leader from here. */
  private void abandonForwardedTo(PeerId leader) {
    if (leader.equals(context.leader())) {
      return; // It has connected again.
    }
    for (Call call : forwarder().underWay()) {
      if (call.mayHaveEffect() && leader.equals(call.forwardedTo())) {
        Reply unknown = Refusals.outcomeUnknown("the leader closed its connection");
        finish(call, unknown, context.appliedIndex());
      }
    }
  }

  private void followLeader() {
    boolean anyoneLeads = context.isReady() || context.leader() != null;
    if (!anyoneLeads) {
      return;
    }
    long answerBy = context.nowNanos() + context.settings().times().handOverNanos();
    for (Call call : forwarder().underWay()) {
      if (call.request().op().isRead()) {
        forwarder().forget(call);
        router.accept(call);
      } else if (call.deadlineNanos() - answerBy > 0) {
        setDeadline(call, answerBy);
      }
    }
    List<Call> waiting = List.copyOf(held);
    held.clear();
    offers.clear();
    waiting.forEach(this::offer);
  }

  private void timeOut(Call call) {
    if (call.mayHaveEffect()) {
      finish(
          call,
          Refusals.outcomeUnknown("timed out waiting for a response")
              .withReason(Reply.Failed.TIMEOUT),
          context.appliedIndex());
    } else {
      refuse(call, ErrorCode.NO_LEADER);
    }
  }

  private void setDeadline(Call call, long deadlineNanos) {
    call.setDeadlineNanos(deadlineNanos);
    deadlines.put(call, deadlineNanos);
  }

  private void drop(Call call) {
    call.done();
    boolean hadTurn = !tries.remove(call);
    if (calls.remove(call) && hadTurn) {
      turns.ended(call.client(), call.weight());
    }
    deadlines.remove(call);
    held.remove(call);
    offers.remove(call);
    forwarder().forget(call);
    if (call.origin() instanceof Call.Origin.Client client) {
      Set<Call> ofChannel = callsOf.get(client.channel());
      if (ofChannel != null && ofChannel.remove(call) && ofChannel.isEmpty()) {
        callsOf.remove(client.channel());
      }
    }
  }
}
