package io.holdfast.server.gateway.connection;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.service.call.RequestWeight;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Counts the requests without an answer and refuses those above the bounds. Any thread. */
public final class Admission {
  private final GatewaySettings.Bounds bounds;
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicInteger openings = new AtomicInteger();
  private final ConcurrentMap<String, ClientShare> shares = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, Integer> hellosOwed = new ConcurrentHashMap<>();

  public Admission(GatewaySettings.Bounds bounds) {
    this.bounds = bounds;
  }

  /**
   * What a client has open on this peer, which {@link #leave} gives back.
   *
   * @param client a principal, or an address if clients need no credentials
   */
  public ClientShare enter(String client) {
    return shares.compute(
        client,
        (name, share) -> {
          ClientShare entered = share == null ? new ClientShare(name) : share;
          entered.users++;
          return entered;
        });
  }

  public void leave(ClientShare share) {
    shares.computeIfPresent(share.client(), (name, left) -> --left.users == 0 ? null : left);
  }

  /**
   * How many requests it counts for until its answer is written; its rows take memory until then.
   */
  public int weight(Request request) {
    return Math.min(RequestWeight.of(request), bounds.shareOf(bounds.requestsInFlight()));
  }

  /** Counts so many requests, or says why they are too many. */
  public Reply.@Nullable Failed requestsBegan(ClientShare share, int count) {
    int shareMax = bounds.shareOf(bounds.requestsInFlight());
    if (share.requests.addAndGet(count) > shareMax) {
      share.requests.addAndGet(-count);
      return Reply.Failed.of(
          ErrorCode.OVERLOADED,
          "requestsInFlight",
          Integer.toString(shareMax),
          share.client()
              + " has reached the per-client limit of requests in flight"
              + " (limit.share-percent of limit.requests-in-flight); read pending responses first");
    }
    if (requests.addAndGet(count) > bounds.requestsInFlight()) {
      requestsEnded(share, count);
      return Reply.Failed.of(
          ErrorCode.OVERLOADED,
          "requestsInFlight",
          Integer.toString(bounds.requestsInFlight()),
          "this peer has reached its limit of requests in flight (limit.requests-in-flight);"
              + " retry later or use another peer");
    }
    return null;
  }

  public void requestsEnded(ClientShare share, int count) {
    share.requests.addAndGet(-count);
    requests.addAndGet(-count);
  }

  int requestsInFlight() {
    return requests.get();
  }

  /** Streams that wait for the response to a hello or an openSession. */
  int openings() {
    return openings.get();
  }

  public void openingBegan() {
    openings.incrementAndGet();
  }

  public void openingEnded() {
    openings.decrementAndGet();
  }

  /** Streams from this address that are open and have not said hello yet. */
  int hellosOwed(String address) {
    return hellosOwed.getOrDefault(address, 0);
  }

  public void addHellosOwed(String address, int change) {
    hellosOwed.merge(address, change, (owed, more) -> owed + more == 0 ? null : owed + more);
  }

  public Reply.Failed tooManyOnThisConnection() {
    return Reply.Failed.of(
        ErrorCode.OVERLOADED,
        "requestsInFlight",
        Integer.toString(bounds.requestsPerConnection()),
        "this connection has reached its limit of requests in flight"
            + " (limit.requests-per-connection); read pending responses first");
  }

  /** The refusal for a full mailbox of the peer. */
  public static Reply.Failed peerIsBusy() {
    return Reply.Failed.of(
        ErrorCode.OVERLOADED, "the peer is overloaded; the request was not applied, retry later");
  }
}
