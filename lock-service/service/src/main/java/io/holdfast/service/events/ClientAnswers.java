package io.holdfast.service.events;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.service.call.Call;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.call.Commands;
import io.holdfast.service.call.Connections;
import io.holdfast.service.call.Queries;
import io.holdfast.service.call.Replies;
import io.holdfast.service.context.PeerContext;

/** Answers the clients of this peer, and notes what follows: whose events go where, who waits. */
final class ClientAnswers {
  private final PeerContext context;
  private final Subscriptions subscriptions;
  private final Queries queries;
  private final Replies replies;
  private final Connections connections;
  private final Redaction redaction;

  ClientAnswers(
      PeerContext context,
      Subscriptions subscriptions,
      Queries queries,
      Replies replies,
      Connections connections) {
    this.context = context;
    this.subscriptions = subscriptions;
    this.queries = queries;
    this.replies = replies;
    this.connections = connections;
    this.redaction = new Redaction(context.settings().authority());
  }

  /**
   * @param index what the reply knows of the log
   */
  void give(Call call, Call.Origin.Client client, Reply reply, long index) {
    ClientChannel channel = client.channel();
    if (reply instanceof Reply.SessionOpened opened
        && !subscriptions.isAttached(opened.session())
        && subscriptions.hasRoomToAttach(opened.session())) {
      subscriptions.attach(opened.session(), channel);
    }
    Reply told =
        reply instanceof Reply.Attached attached
            ? attach(channel, attached, index)
            : redaction.of(call, replies.asOfNow(reply));
    channel.reply(client.id(), told, index);
    connections.toFlush(channel);
    if (reply instanceof Reply.Attached attached) {
      subscriptions.attachedAsOf(attached.session(), index);
    } else if (reply instanceof Reply.Queued queued) {
      RequestRef asked = Commands.acquireOf(call.request());
      if (asked != null) {
        RequestRef waiting = new RequestRef(queued.session(), asked.id());
        subscriptions.await(waiting, queued.lock(), channel, call.client(), index);
      }
    }
  }

  /**
   * Sends a session's events to this channel, now that the leader confirmed whose session it is. An
   * earlier attachment would let any client take the events from their owner.
   *
   * <p>Events that this peer applied after the leader's check went to the channel attached before.
   * So the answer lists the session's current holds, and if the session ended meanwhile, that event
   * follows right after the answer ({@link Subscriptions#attachedAsOf}).
   *
   * <p>A delayed request from a connection that its client has abandoned may displace the client's
   * current connection. So a newer connection that is displaced is asked to attach again.
   */
  private Reply attach(ClientChannel channel, Reply.Attached confirmed, long index) {
    long session = confirmed.session();
    ClientChannel displaced = subscriptions.attachedTo(session);
    subscriptions.attach(session, channel);
    if (displaced != null && connections.isNewer(displaced, channel)) {
      subscriptions.resetHolds(session, displaced);
    }
    boolean isOutdated = context.appliedIndex() > index;
    return isOutdated && context.machine().sessions().find(session).isPresent()
        ? queries.answer(new Request.Attach(session), context.appliedIndex())
        : confirmed;
  }
}
