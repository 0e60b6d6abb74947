package io.holdfast.testing;

import io.holdfast.api.Event;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.ServerMessage;
import io.holdfast.client.spi.Connector;
import io.holdfast.service.PeerService;
import io.holdfast.service.call.ClientChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * A connection without a socket. Requests pass through the protocol's codec, so that it refuses
 * what a gateway refuses.
 */
final class MemoryConnection
    implements Connector.Connection, ClientChannel, ProtocolCodec.RequestSink {
  private final MemoryNetwork network;
  private final Turns turns;
  private final PeerService service;
  private final Connector.Listener listener;
  private List<ServerMessage> unflushed = new ArrayList<>();
  private boolean opened;
  private boolean closed;

  MemoryConnection(
      MemoryNetwork network, Turns turns, PeerService service, Connector.Listener listener) {
    this.network = network;
    this.turns = turns;
    this.service = service;
    this.listener = listener;
  }

  void open() {
    if (!closed) {
      opened = true;
      service.opened(this);
      listener.connected();
    }
  }

  @Override
  public void send(RequestMessage message) {
    if (!closed && !network.isFrozen()) {
      byte[] frame = ProtocolCodec.encodeRequest(message);
      ProtocolCodec.decodeRequests(frame, 0, frame.length, this);
    }
  }

  @Override
  public void request(long id, Request request) {
    if (!service.submit(this, "", List.of(new RequestMessage(id, request)))) {
      throw new IllegalStateException("the peer's mailbox is full");
    }
  }

  @Override
  public void rejected(long id, Reply.Failed failure) {
    reply(id, failure);
    flush();
  }

  @Override
  public void reply(long id, Reply reply) {
    unflushed.add(new ServerMessage.Answer(id, reply));
  }

  @Override
  public void event(Event event) {
    unflushed.add(event);
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void flush() {
    List<ServerMessage> messages = unflushed;
    unflushed = new ArrayList<>();
    turns.execute(
        () -> {
          if (!closed && !network.isFrozen()) {
            listener.received(messages);
          }
        });
  }

  /** The network or the peer ends the connection. */
  void breakOff(String reason) {
    if (!closed) {
      close();
      turns.execute(() -> listener.closed(reason));
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      network.forget(this);
      if (opened) {
        service.closed(this);
      }
    }
  }
}
