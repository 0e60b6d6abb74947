package io.holdfast.chaos.kit;

import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/** The settings for one instance of the library. Thread-safe. */
public final class Client {
  private final List<String> endpoints;
  private final long ttlMillis;
  private final int timeoutMillis;
  private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
  private Driver.@Nullable Locks locks;
  volatile boolean closed;

  /** The thread that acquires named last, and its name. Only the reader of requests uses them. */
  @Nullable Worker shared;

  String sharedName = "";

  Client(List<String> endpoints, long ttlMillis, int timeoutMillis) {
    this.endpoints = endpoints;
    this.ttlMillis = ttlMillis;
    this.timeoutMillis = timeoutMillis;
  }

  /** One {@code host:port} for each server. */
  public List<String> endpoints() {
    return endpoints;
  }

  /** The host of the first endpoint. */
  public String host() {
    return endpoints.get(0).substring(0, endpoints.get(0).lastIndexOf(':'));
  }

  /** The port of the first endpoint. */
  public int port() {
    return Integer.parseInt(endpoints.get(0).substring(host().length() + 1));
  }

  /** The TTL to ask the service for. */
  public long ttlMillis() {
    return ttlMillis;
  }

  /** How long to wait for a server's response. */
  public int timeoutMillis() {
    return timeoutMillis;
  }

  /** Closes the resource with this client, before those that were added earlier. */
  public void onClose(AutoCloseable resource) {
    resources.push(resource);
  }

  /** Null if the client was closed before it connected. */
  synchronized Driver.@Nullable Locks connect(Driver.Library library) throws Exception {
    if (locks == null && !closed) {
      locks = library.connect(this);
    }
    return locks;
  }

  synchronized void closeResources() throws Exception {
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }
}
