package io.holdfast.chaos.sim.cluster;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.service.call.ClientChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A connection to the service of any peer, without a network and without the Java client. */
public final class DirectClient implements ClientChannel {
  private final String principal;
  private final Consumer<Event> events;
  private final Map<Long, Consumer<Reply>> open = new HashMap<>();
  private long lastMessage;

  /** One that ignores events. */
  public DirectClient(String principal) {
    this(principal, event -> {});
  }

  public DirectClient(String principal, Consumer<Event> events) {
    this.principal = principal;
    this.events = events;
  }

  /**
   * Sends a request once.
   *
   * @param then called at most once, in the peer's turn
   * @return false if the peer is down or takes no requests
   */
  public boolean send(ServicePeer to, Request request, Consumer<Reply> then) {
    long id = ++lastMessage;
    open.put(id, then);
    boolean taken =
        to.isUp() && to.service().submit(this, principal, List.of(new RequestMessage(id, request)));
    if (!taken) {
      open.remove(id);
    }
    return taken;
  }

  @Override
  public void reply(long id, Reply reply) {
    Consumer<Reply> then = open.remove(id);
    if (then != null) {
      then.accept(reply);
    }
  }

  @Override
  public void event(Event event) {
    events.accept(event);
  }

  @Override
  public boolean isReady() {
    return true;
  }

  /** There is nothing to flush. */
  @Override
  public void flush() {}
}
