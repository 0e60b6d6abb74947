package io.holdfast.client;

import io.holdfast.api.Limits;
import io.holdfast.api.Names;
import io.holdfast.client.internal.CoreSettings;
import io.holdfast.client.internal.Credentials;
import io.holdfast.client.internal.LockCache;
import io.holdfast.client.internal.net.NioConnector;
import io.holdfast.client.internal.net.NioRuntime;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.Connector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Options of a client. For one thread; may build several clients. */
public final class ClientBuilder {
  private static final Duration TTL_DEFAULT = Duration.ofSeconds(10);
  private static final Duration REQUEST_TIMEOUT_DEFAULT = Duration.ofSeconds(10);
  private static final Duration REQUEST_TIMEOUT_MIN = Duration.ofMillis(100);
  private static final Duration REQUEST_TIMEOUT_MAX = Duration.ofHours(1);
  private static final long CACHE_IDLE_MILLIS_DEFAULT = 10_000;
  private static final long CACHE_IDLE_MILLIS_MAX = 24L * 60 * 60 * 1000;
  private static final int CACHED_LOCKS_DEFAULT = 1_024;
  private static final int ENDPOINTS_MAX = 64;
  private static final String CLIENT_NAME = "holdfast-java";

  private List<String> endpoints = List.of();
  private Duration sessionTtl = TTL_DEFAULT;
  private Duration requestTimeout = REQUEST_TIMEOUT_DEFAULT;
  private long cacheIdleMillis = CACHE_IDLE_MILLIS_DEFAULT;
  private int cachedLocksMax = CACHED_LOCKS_DEFAULT;
  private String ownerName = defaultOwnerName();
  private @Nullable String bearerToken;
  private @Nullable SSLContext tls;
  private @Nullable Executor callbackExecutor;
  private @Nullable LockObserver observer;
  private ClientListener listener = ClientListener.logging();
  private @Nullable ClientRuntime runtime;
  private @Nullable Connector connector;

  ClientBuilder() {}

  /** In a container each process has number 1, so the host name identifies it better. */
  private static String defaultOwnerName() {
    String process = "pid " + ProcessHandle.current().pid();
    try {
      return process + " on " + Files.readString(Path.of("/etc/hostname")).strip();
    } catch (IOException | SecurityException noSuchFile) {
      String host = System.getenv("COMPUTERNAME");
      return host == null ? process : process + " on " + host;
    }
  }

  /**
   * The client ports of some or all peers, {@code host:port} each, IPv6 addresses in brackets. One
   * that works is enough; the client learns the others.
   */
  public ClientBuilder endpoints(String... addresses) {
    List<String> checked = new ArrayList<>();
    for (String address : addresses) {
      checked.add(Address.parse(address).toString());
    }
    if (checked.isEmpty() || checked.size() > ENDPOINTS_MAX) {
      throw new IllegalArgumentException(
          "endpoints must be from 1 to " + ENDPOINTS_MAX + "; there are " + checked.size());
    }
    endpoints = checked;
    return this;
  }

  /**
   * How long sessions outlive the last keep-alive: the time after which the locks of a process that
   * died are free. From 200 ms to one day; the service may have closer bounds, which then apply. 10
   * s if not set.
   */
  public ClientBuilder sessionTtl(Duration ttl) {
    ttlMillis(ttl);
    sessionTtl = ttl;
    return this;
  }

  static long ttlMillis(Duration ttl) {
    return Durations.millis("sessionTtl", ttl, Limits.TTL_MILLIS_MIN, Limits.TTL_MILLIS_MAX);
  }

  /** How long a request is tried before it counts as failed. 10 s if not set. */
  public ClientBuilder requestTimeout(Duration timeout) {
    if (timeout.compareTo(REQUEST_TIMEOUT_MIN) < 0 || timeout.compareTo(REQUEST_TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException(
          "requestTimeout must be from 100 ms to one hour; it is " + timeout);
    }
    requestTimeout = timeout;
    return this;
  }

  /** What operators see as the owner of this client's sessions. Process id and host if not set. */
  public ClientBuilder ownerName(String name) {
    String problem = Names.textProblem(name, 0, Limits.SESSION_OWNER_BYTES_MAX);
    if (problem != null) {
      throw new IllegalArgumentException("ownerName " + problem);
    }
    ownerName = name;
    return this;
  }

  /**
   * Credentials, if the cluster needs them; {@link HoldfastClient#renewBearerToken} replaces them
   * later.
   */
  public ClientBuilder bearerToken(String token) {
    bearerToken = requireBearerToken(token);
    return this;
  }

  static String requireBearerToken(String token) {
    String problem = Names.textProblem(token, 1, Limits.BEARER_TOKEN_BYTES_MAX);
    if (problem != null) {
      throw new IllegalArgumentException("bearerToken " + problem);
    }
    return token;
  }

  /**
   * Connects by TLS. The context contains the trusted authorities and, for mutual TLS, this
   * client's certificate. The peer's certificate must be valid for the host of the endpoint.
   */
  public ClientBuilder tls(SSLContext context) {
    tls = context;
    return this;
  }

  /** Receives the events of the client. {@link ClientListener#logging()} if not set. */
  public ClientBuilder listener(ClientListener clientListener) {
    listener = clientListener;
    return this;
  }

  /** Learns of each acquire and hold, for metrics and traces. Not set by default. */
  public ClientBuilder observer(LockObserver lockObserver) {
    observer = lockObserver;
    return this;
  }

  /**
   * Completes futures and runs the listeners of watches, elections and the client. If not set, a
   * few daemon threads of the client do it. They also run callbacks that the executor refuses. Not
   * used for {@link Lease#onAtRisk} and {@link Lease#onLost}, which have threads of their own.
   */
  public ClientBuilder callbackExecutor(Executor executor) {
    callbackExecutor = executor;
    return this;
  }

  /**
   * How long a {@linkplain DistributedLock#cached() cached lock} stays with the client without
   * being used. From 1 ms to one day; 10 s if not set.
   */
  public ClientBuilder cacheIdleTime(Duration time) {
    cacheIdleMillis = Durations.millis("cacheIdleTime", time, 1, CACHE_IDLE_MILLIS_MAX);
    return this;
  }

  /**
   * How many {@linkplain DistributedLock#cached() cached locks} the client keeps. For one more, it
   * releases one that was not used lately. At least 1; 1,024 if not set.
   */
  public ClientBuilder cachedLocksMax(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("cachedLocksMax must be at least 1; it is " + count);
    }
    cachedLocksMax = count;
    return this;
  }

  /**
   * Replaces time, threads and network, for simulators and tests. With a runtime that runs tasks
   * later, use only the asynchronous methods of the client. A {@link #callbackExecutor} then runs
   * all code of the application, and must not run it at once.
   */
  public ClientBuilder transport(ClientRuntime clientRuntime, Connector clientConnector) {
    runtime = clientRuntime;
    connector = clientConnector;
    return this;
  }

  /**
   * Makes the client. It connects when it is first needed.
   *
   * @throws IllegalStateException if no endpoints are set
   */
  public HoldfastClient build() {
    if (endpoints.isEmpty()) {
      throw new IllegalStateException("no endpoints; call endpoints(\"host:7070\")");
    }
    CoreSettings settings =
        new CoreSettings(
            endpoints,
            CLIENT_NAME,
            new Credentials(bearerToken),
            sessionTtl.toMillis(),
            ownerName,
            requestTimeout.toNanos());
    LockCache.Settings cache = new LockCache.Settings(cacheIdleMillis * 1_000_000, cachedLocksMax);
    Executor executor = callbackExecutor;
    if (runtime != null && connector != null) {
      Callbacks callbacks = executor == null ? Callbacks.onThreads(null) : Callbacks.on(executor);
      return new HoldfastClient(runtime, connector, settings, cache, listener, observer, callbacks);
    }
    Preloading.begin();
    NioRuntime own = NioRuntime.start("holdfast-client");
    return new HoldfastClient(
        own,
        new NioConnector(own, tls),
        settings,
        cache,
        listener,
        observer,
        Callbacks.onThreads(executor));
  }
}
