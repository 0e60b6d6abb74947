package io.holdfast.service.forward;

import io.holdfast.api.Event;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.ProtocolException;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.raft.PeerId;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.metrics.PeerCounter;
import java.util.List;

/**
 * Decides when a peer in quarantine may set its damaged store aside. A heartbeat is not enough: its
 * sender may have lost its quorum, or may count on this peer's last responses. So the peer forwards
 * a linearizable read. The leader answers it only after a quorum round that started after its
 * arrival, in which this peer is silent. Such a leader holds every committed entry, and can readmit
 * the new store.
 */
public final class HealingProbe {
  private static final long ASK_EVERY_NANOS = 200_000_000L;
  private static final Request READ = new Request.ListSessions(0, 1, false);

  private final PeerContext context;

  /** Random, so that no answer to an earlier process or to a client's request counts. */
  private long origin;

  private long asked;
  private long askedNanos;

  public HealingProbe(PeerContext context) {
    this.context = context;
  }

  public void leaderHeard(PeerId leader, long term) {
    if (asked == 0) {
      origin = context.random().nextLong();
    } else if (context.nowNanos() - askedNanos < ASK_EVERY_NANOS) {
      return;
    }
    asked++;
    askedNanos = context.nowNanos();
    byte[] read = ProtocolCodec.encodeRequest(new RequestMessage(asked, READ));
    List<ForwardFrame.Ask> asks = List.of(new ForwardFrame.Ask(asked, "", "", read));
    context
        .node()
        .sendApplication(
            leader, ForwardCodec.encode(new ForwardFrame.Requests(origin, term, asks)));
  }

  public void received(byte[] payload) {
    try {
      if (asked != 0
          && ForwardCodec.decode(payload) instanceof ForwardFrame.Answers answers
          && answers.origin() == origin) {
        for (ForwardFrame.Answer answer : answers.answers()) {
          byte[] reply = answer.reply();
          if (reply != null) {
            ProtocolCodec.decodeMessages(reply, 0, reply.length, new Replied());
          }
        }
      }
    } catch (IllegalArgumentException | ProtocolException unreadable) {
      context.metrics().add(PeerCounter.FORWARD_FRAMES_REFUSED);
    }
  }

  private final class Replied implements ProtocolCodec.MessageSink {
    @Override
    public void answer(long id, Reply reply) {
      if (reply instanceof Reply.SessionPage) {
        context.node().heal();
      }
    }

    @Override
    public void event(Event event) {
      context.metrics().add(PeerCounter.FORWARD_FRAMES_REFUSED);
    }
  }
}
