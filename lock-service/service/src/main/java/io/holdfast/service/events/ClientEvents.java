package io.holdfast.service.events;

import io.holdfast.api.Event;
import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.locks.command.ShortText;
import io.holdfast.locks.view.SessionView;
import io.holdfast.raft.EntryId;
import io.holdfast.service.call.Call;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.call.Connections;
import io.holdfast.service.call.Queries;
import io.holdfast.service.call.Replies;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.metrics.LimitUse;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Everything that this peer tells its clients: their answers, the events of their sessions and
 * waits, and what they watch. It also reports to the audit trail the holds that were taken away.
 */
public final class ClientEvents {
  private final PeerContext context;
  private final Connections connections;
  private final Subscriptions subscriptions;
  private final ClientAnswers answers;
  private final Watches watches;
  private final PastReads pastReads;
  private final HoldEnds holdEnds = new HoldEnds();
  private final LeaseLosses losses;
  private final LeaseLosses replayedLosses;

  /**
   * @param asking whether a client still waits for the answer to an acquire
   */
  public ClientEvents(
      PeerContext context,
      Connections connections,
      Queries queries,
      Replies replies,
      BiPredicate<ClientChannel, RequestRef> asking) {
    this.context = context;
    this.connections = connections;
    this.subscriptions = new Subscriptions(context, replies, this::push, asking);
    this.answers = new ClientAnswers(context, subscriptions, queries, replies, connections);
    PeerServiceSettings.Window bounds = context.settings().window();
    WatchWindow window = new WatchWindow(bounds.eventsMax(), bounds.bytesMax());
    this.watches = new Watches(context, window, this::push);
    this.pastReads = new PastReads(context, window, task -> context.node().execute(task));
    this.losses = new LeaseLosses(context, false);
    this.replayedLosses = new LeaseLosses(context, true);
  }

  /**
   * Answers a client, and notes which events it gets from now on.
   *
   * @param index what the reply knows of the log
   */
  public void answer(Call call, Call.Origin.Client client, Reply reply, long index) {
    answers.give(call, client, reply, index);
  }

  public Reply watch(ClientChannel channel, String client, Request.Watch request) {
    return watches.watch(channel, client, request);
  }

  public Reply unwatch(ClientChannel channel, Request.Unwatch request) {
    return watches.unwatch(channel, request);
  }

  /** Asks for the remembered events of a lock below a log index; false if refused. Any thread. */
  public boolean past(String lock, long before, Consumer<PastEvents> taker) {
    return pastReads.request(lock, before, taker);
  }

  public boolean hasAttachments() {
    return subscriptions.hasAttachments();
  }

  public boolean hasRoomToAttach(long session) {
    return subscriptions.hasRoomToAttach(session);
  }

  /** The refusal of a request that would wait, if its client has too many waits here. */
  public Reply.@Nullable Failed refusalOfWait(
      Request request, ClientChannel channel, String client) {
    return subscriptions.refusalOfWait(request, channel, client);
  }

  /**
   * Takes an event of the log before any client is told of it.
   *
   * @return why a hold has ended, for {@link #tellWatchers}
   */
  public Event.@Nullable Cause record(LockEvent event, EntryId entry) {
    Event.Cause cause = holdEnds.causeOf(event, context.machine().entryWallMillis());
    if (event instanceof LockEvent.Freed freed) {
      audit(freed, cause, entry);
    }
    return cause;
  }

  public void tellSessions(LockEvent event) {
    subscriptions.event(event);
  }

  public void tellWatchers(LockEvent event, Event.@Nullable Cause cause) {
    watches.event(event, cause);
  }

  /** All events of the entry with this result were passed on. */
  public void endEntry(CommandResult result) {
    losses.endEntry();
    replayedLosses.endEntry();
    if (result instanceof CommandResult.Deadlock deadlock) {
      subscriptions.cycle(deadlock);
    }
  }

  /** Events up to the index were missed, so the state must say what has happened. */
  public void lookAgain(long index) {
    holdEnds.forgetAll();
    watches.restartAfter(index);
    subscriptions.reviewAll();
  }

  /** Sends the event to every open stream. */
  public void tellAll(Event event) {
    connections.channels().forEach(channel -> push(channel, event));
  }

  /** Also long polls and event streams over HTTP, which would wait in vain. */
  public void sendAway(Predicate<ClientChannel> chosen) {
    Set<ClientChannel> all = new LinkedHashSet<>(connections.channels());
    all.addAll(subscriptions.waitingChannels());
    all.addAll(watches.channels());
    all.stream().filter(chosen).forEach(channel -> push(channel, new Event.GoingAway()));
  }

  public void closed(ClientChannel channel) {
    subscriptions.closed(channel);
    watches.closed(channel);
  }

  public void endTurn() {
    watches.endTurn();
    pastReads.endTurn();
  }

  public long untilNextWakeNanos() {
    return Math.min(watches.untilNextWakeNanos(), pastReads.untilNextWakeNanos());
  }

  /** Tells the audit trail how many lost holds it has not been given. */
  public void reportOmitted() {
    losses.reportOmitted();
    replayedLosses.reportOmitted();
  }

  /** Ends the audit trail's interval if it is due, and sets the gauges of waits and watches. */
  public void measure() {
    losses.endIntervalIfDue();
    replayedLosses.endIntervalIfDue();
    context.metrics().set(PeerGauge.WAITERS, subscriptions.waiterCount());
    context.metrics().set(PeerGauge.WATCHES, watches.count());
  }

  /** The fuller of this peer's limits on waits and on watches. */
  public LimitUse fullestLimit() {
    return subscriptions.shares().use("waits").orFuller(watches.shares().use("watches"));
  }

  /** The fullest share that one client has of those. */
  public LimitUse fullestShare() {
    return subscriptions
        .shares()
        .largestShare("waits")
        .orFuller(watches.shares().largestShare("watches"));
  }

  private void push(ClientChannel channel, Event event) {
    context.metrics().add(PeerCounter.EVENTS_PUSHED);
    channel.event(event);
    connections.toFlush(channel);
  }

  private void audit(LockEvent.Freed freed, Event.@Nullable Cause cause, EntryId entry) {
    if (freed.cause() == LockEvent.FreeCause.FORCED
        || freed.cause() == LockEvent.FreeCause.SESSION_REVOKED) {
      Holder holder = freed.holder().seen(0, ShortText.of(freed.client().description()));
      String principal =
          context
              .machine()
              .sessions()
              .find(holder.session())
              .map(SessionView::principal)
              .orElse(freed.client().principal());
      boolean replayed = context.node().core().isReplayed(entry);
      context
          .settings()
          .authority()
          .lockTaken(freed.lock(), holder, principal, entry.index(), replayed);
    } else if (cause == Event.Cause.SESSION_EXPIRED || cause == Event.Cause.MAX_HOLD) {
      (context.node().core().isReplayed(entry) ? replayedLosses : losses).lost(freed);
    }
  }
}
