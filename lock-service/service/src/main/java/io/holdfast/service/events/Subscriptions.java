package io.holdfast.service.events;

import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.SessionEnd;
import io.holdfast.api.Skip;
import io.holdfast.api.WaitEnd;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.view.HoldView;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.call.Commands;
import io.holdfast.service.call.Replies;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.metrics.PeerCounter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reports the ends of waits and sessions to the client that attached itself to the session, and to
 * those whose request was queued: there are several if one was sent again over another connection
 * while the first still waits. The events come from the entries that this peer applies; it asks no
 * other peer.
 *
 * <p>The leader's answer "queued" and the end of the wait reach a follower on two ways, so that the
 * end may be applied here before the answer arrives. A waiter is therefore looked up in the local
 * state when it is registered, if that state is as new as the answer; the same look-up serves after
 * a snapshot replaced the state and its events were never seen. A client learns of the end of a
 * wait once on one connection, and never before the answer that it waits.
 */
final class Subscriptions {
  private final PeerContext context;
  private final Replies replies;
  private final Redaction redaction;
  private final BiConsumer<ClientChannel, Event> pusher;
  private final BiPredicate<ClientChannel, RequestRef> asking;
  private final Map<Long, ClientChannel> attached = new LinkedHashMap<>();
  private final Map<RequestRef, Waiter> waiters = new LinkedHashMap<>();
  private final ClientShares shares;
  private final Map<ClientChannel, Set<Long>> sessionsOf = new LinkedHashMap<>();
  private final Map<ClientChannel, Set<RequestRef>> waitersOf = new LinkedHashMap<>();

  /**
   * @param asking whether a client still waits for the answer to this request; then the event must
   *     wait too
   */
  Subscriptions(
      PeerContext context,
      Replies replies,
      BiConsumer<ClientChannel, Event> pusher,
      BiPredicate<ClientChannel, RequestRef> asking) {
    this.context = context;
    this.replies = replies;
    this.redaction = new Redaction(context.settings().authority());
    this.pusher = pusher;
    this.asking = asking;
    this.shares =
        new ClientShares(
            context.settings().bounds().waitersMax(), context.settings().sharePercent());
  }

  /**
   * @param client who asked first; the waiter is part of its share
   */
  private record Waiter(String client, List<ClientChannel> channels, String lock, long index) {
    List<ClientChannel> without(ClientChannel channel) {
      return channels.stream().filter(other -> other != channel).toList();
    }
  }

  /** Whether the session is attached already, or this peer has room for another attachment. */
  boolean hasRoomToAttach(long session) {
    return attached.containsKey(session)
        || attached.size() < context.settings().bounds().attachmentsMax();
  }

  /** Sends a session's events to this channel from now on, and to no other that was attached. */
  void attach(long session, ClientChannel channel) {
    ClientChannel before = attached.put(session, channel);
    if (before != null && before != channel) {
      drop(sessionsOf, before, session);
    }
    sessionsOf.computeIfAbsent(channel, key -> new LinkedHashSet<>()).add(session);
  }

  @Nullable ClientChannel attachedTo(long session) {
    return attached.get(session);
  }

  /** Asks a client to attach the session again and compare its holds. */
  void resetHolds(long session, ClientChannel channel) {
    pusher.accept(channel, new Event.HoldsReset(session));
  }

  boolean isAttached(long session) {
    return attached.containsKey(session);
  }

  /**
   * The session is attached and existed as of an index. Reports it if the session ended since, and
   * recalls its cached holds that are in the way.
   */
  void attachedAsOf(long session, long index) {
    if (context.appliedIndex() >= index) {
      reviewSession(session);
    }
    // An earlier recall may have gone to a connection that is gone.
    context.machine().sessions().recalledOf(session).forEach(this::recall);
  }

  /**
   * Why the end of the wait that a request may come to could not be told to this channel, or null
   * if it can be. To be asked before the request is served, because a request that stands in the
   * queue cannot be refused any more. The requests under way meanwhile may exceed the bound; they
   * have a bound of their own.
   *
   * @param client who asks, and has a share of the waiters
   */
  Reply.@Nullable Failed refusalOfWait(Request request, ClientChannel channel, String client) {
    if (request.waitMillis() == 0
        || shares.hasRoomFor(client)
        || attached.get(request.session()) == channel) {
      return null;
    }
    RequestRef asked = Commands.acquireOf(request);
    return asked != null && waiters.containsKey(asked)
        ? null
        : shares.refusal(client, "waitMillis", "waits");
  }

  /**
   * Will tell this channel how a queued request ends. Where there is no room for another waiter,
   * {@link #refusalOfWait} let the request pass because the client hears of it by its session.
   *
   * @param client who asks
   * @param index the index of the state in which the request was seen waiting
   */
  void await(RequestRef request, String lock, ClientChannel channel, String client, long index) {
    Waiter before = waiters.get(request);
    if (before != null) {
      List<ClientChannel> channels = new ArrayList<>(before.without(channel));
      channels.add(channel);
      waiters.put(request, new Waiter(before.client(), channels, lock, index));
      waitersOf.computeIfAbsent(channel, key -> new LinkedHashSet<>()).add(request);
    } else if (shares.hasRoomFor(client) || attached.get(request.session()) != channel) {
      waiters.put(request, new Waiter(client, List.of(channel), lock, index));
      shares.add(client, 1);
      waitersOf.computeIfAbsent(channel, key -> new LinkedHashSet<>()).add(request);
    }
    if (context.appliedIndex() >= index) {
      reviewWait(request);
    }
  }

  /** The clients that wait for a lock. */
  Set<ClientChannel> waitingChannels() {
    return waitersOf.keySet();
  }

  boolean hasAttachments() {
    return !attached.isEmpty();
  }

  ClientShares shares() {
    return shares;
  }

  int waiterCount() {
    return waiters.size();
  }

  void event(LockEvent event) {
    switch (event.kind()) {
      case WAIT_GRANTED -> {
        LockEvent.WaitGranted granted = (LockEvent.WaitGranted) event;
        ended(granted.request(), pushOf(granted.request(), granted.answer()));
      }
      case WAIT_ENDED -> {
        LockEvent.WaitEnded end = (LockEvent.WaitEnded) event;
        String lock = end.locks().stream().findFirst().map(LockName::value).orElse("");
        ended(
            end.request(),
            end.skip() == null
                ? waitEnded(end.request(), lock, end.reason())
                : skipped(end.request(), lock, end.skip()));
      }
      case FREED -> freed((LockEvent.Freed) event);
      case QUEUED -> queued((LockEvent.Queued) event);
      case SESSION_ENDED -> {
        LockEvent.SessionEnded end = (LockEvent.SessionEnded) event;
        sessionEnded(end.session(), end.reason());
      }
      case SESSION_OPENED, GRANTED, HOLD_TIMED, VALUE_CHANGED, LOCK_FORGOTTEN, EVENTS_LOST -> {
        // No client waits for this event.
      }
    }
  }

  /** Notifies the other waits of a cycle. The first link is the refused request. */
  void cycle(CommandResult.Deadlock deadlock) {
    for (CommandResult.WaitLink link : deadlock.cycle().stream().skip(1).toList()) {
      ClientChannel channel = attached.get(link.session());
      if (channel != null) {
        pusher.accept(channel, new Event.Cycle(link.session(), link.lock().value()));
      }
    }
  }

  /**
   * No hold becomes cached while its lock has a queue, so only the first waiter causes a recall.
   */
  private void queued(LockEvent.Queued queued) {
    if (queued.position() == 0) {
      context.machine().locks().recalled(queued.lock()).forEach(this::recall);
    }
  }

  private void recall(HoldView hold) {
    Holder holder = hold.holder();
    ClientChannel channel = attached.get(holder.session());
    if (channel != null) {
      context.metrics().add(PeerCounter.RECALLS);
      pusher.accept(
          channel, new Event.Recall(holder.session(), hold.lock().value(), holder.token().value()));
    }
  }

  /** Reports this to a holder whose session lives on, unless it is done with the lock. */
  private void freed(LockEvent.Freed freed) {
    Holder holder = freed.holder();
    ClientChannel channel = attached.get(holder.session());
    Event.Revocation reason =
        switch (freed.cause()) {
          case FORCED -> Event.Revocation.FORCED;
          case HOLD_EXPIRED -> Event.Revocation.HOLD_EXPIRED;
          case RELEASED, RELEASED_AT_MAX_HOLD, EXPIRED, CLOSED, SESSION_REVOKED, DELAY_ENDED ->
              null;
        };
    if (channel != null && reason != null && !holder.kept()) {
      pusher.accept(
          channel,
          new Event.Revoked(
              holder.session(),
              freed.lock().value(),
              holder.owner(),
              holder.token().value(),
              freed.index(),
              reason));
    }
  }

  /**
   * Events were lost. Looks up every subscription in the state. Only a client knows which holds it
   * believes it has, so each is asked to compare them.
   */
  void reviewAll() {
    for (RequestRef request : List.copyOf(waiters.keySet())) {
      reviewWait(request);
    }
    for (long session : List.copyOf(attached.keySet())) {
      reviewSession(session);
    }
    attached.forEach((session, channel) -> pusher.accept(channel, new Event.HoldsReset(session)));
  }

  void closed(ClientChannel channel) {
    Set<Long> sessions = sessionsOf.remove(channel);
    if (sessions != null) {
      sessions.forEach(attached::remove);
    }
    Set<RequestRef> requests = waitersOf.remove(channel);
    if (requests != null) {
      for (RequestRef request : requests) {
        waiters.computeIfPresent(
            request,
            (asked, waiter) -> {
              List<ClientChannel> others = waiter.without(channel);
              if (others.isEmpty()) {
                shares.add(waiter.client(), -1);
                return null;
              }
              return new Waiter(waiter.client(), others, waiter.lock(), waiter.index());
            });
      }
    }
  }

  private void reviewWait(RequestRef request) {
    LockStateMachine machine = context.machine();
    Waiter waiter = waiters.get(request);
    // A state from before the request was seen waiting, as a snapshot may bring, says nothing of
    // it.
    if (context.appliedIndex() < (waiter == null ? request.session() : waiter.index())) {
      return;
    }
    Optional<CommandResult> answer = machine.sessions().answer(request.session(), request.id());
    if (answer.isPresent() && answer.get() instanceof CommandResult.Queued) {
      return;
    }
    String lock = waiter == null ? "" : waiter.lock();
    if (answer.isEmpty() && machine.sessions().find(request.session()).isEmpty()) {
      ended(request, waitEnded(request, lock, WaitEnd.SESSION_ENDED));
      return;
    }
    Event push = answer.isEmpty() ? null : pushOf(request, answer.get());
    ended(request, push != null ? push : waitEnded(request, lock, reasonOf(answer)));
  }

  private static WaitEnd reasonOf(Optional<CommandResult> answer) {
    return answer.isPresent() && answer.get() instanceof CommandResult.WaitCancelled cancelled
        ? cancelled.reason()
        : WaitEnd.CANCELLED;
  }

  private void reviewSession(long session) {
    LockStateMachine machine = context.machine();
    if (context.appliedIndex() >= session && machine.sessions().find(session).isEmpty()) {
      sessionEnded(session, machine.sessions().sessionEnd(session).orElse(SessionEnd.UNKNOWN));
    }
  }

  private void ended(RequestRef request, @Nullable Event push) {
    ClientChannel owner = attached.get(request.session());
    Waiter waiter = waiters.remove(request);
    List<ClientChannel> channels = List.of();
    if (waiter != null) {
      shares.add(waiter.client(), -1);
      channels = waiter.channels();
      channels.forEach(channel -> drop(waitersOf, channel, request));
    }
    if (push == null) {
      return;
    }
    channels.forEach(channel -> pusher.accept(channel, push));
    boolean told = owner != null && channels.contains(owner);
    if (owner != null && !told && !asking.test(owner, request)) {
      pusher.accept(owner, push);
    }
  }

  private void sessionEnded(long session, SessionEnd reason) {
    ClientChannel channel = attached.remove(session);
    if (channel != null) {
      drop(sessionsOf, channel, session);
      pusher.accept(channel, new Event.SessionEnded(session, reason));
    }
  }

  private @Nullable Event pushOf(RequestRef request, CommandResult answer) {
    if (answer instanceof CommandResult.Granted granted) {
      return new Event.Granted(
          request.session(),
          request.id(),
          granted.lock().value(),
          granted.token().value(),
          granted.index(),
          !replies.stand(List.of(Replies.grant(granted))),
          replies.mayCache(granted),
          granted.attempt());
    }
    if (answer instanceof CommandResult.Skipped skipped) {
      return skipped(request, skipped.lock().value(), skipped.skip());
    }
    if (answer instanceof CommandResult.GrantedAll all) {
      List<Grant> grants = Replies.grants(all);
      return new Event.GrantedAll(
          request.session(), request.id(), grants, Replies.indexOf(all), !replies.stand(grants));
    }
    return null;
  }

  private Event waitEnded(RequestRef request, String lock, WaitEnd reason) {
    return new Event.WaitEnded(
        request.session(),
        request.id(),
        lock,
        reason,
        reason == WaitEnd.TIMEOUT ? holdersFor(request.session(), lock) : List.of());
  }

  /** Its reason is one that every client knows, because an old one may share the session. */
  private Event skipped(RequestRef request, String lock, Skip skip) {
    Skip named = replies.withHolder(lock, skip);
    return new Event.WaitEnded(
        request.session(),
        request.id(),
        lock,
        skip.reason() == Skip.Reason.RUNNING ? WaitEnd.TIMEOUT : WaitEnd.CANCELLED,
        List.of(),
        mayRead(request.session(), lock) ? named : Redaction.anonymous(named));
  }

  /** The holders that were in the way, if the session's principal may know them. */
  private List<Holder> holdersFor(long session, String lock) {
    return mayRead(session, lock) ? replies.holdersOf(lock) : List.of();
  }

  private boolean mayRead(long session, String lock) {
    return context
        .machine()
        .sessions()
        .find(session)
        .filter(view -> !lock.isEmpty() && redaction.mayRead(view.principal(), lock))
        .isPresent();
  }

  private static <T> void drop(Map<ClientChannel, Set<T>> of, ClientChannel channel, T item) {
    Set<T> items = of.get(channel);
    if (items != null && items.remove(item) && items.isEmpty()) {
      of.remove(channel);
    }
  }
}
