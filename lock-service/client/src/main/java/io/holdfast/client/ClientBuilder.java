package io.holdfast.client;

import io.holdfast.api.Limits;
import io.holdfast.api.Names;
import io.holdfast.client.internal.cache.LockCache;
import io.holdfast.client.internal.common.ClientLog;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.common.Credentials;
import io.holdfast.client.internal.files.Environment;
import io.holdfast.client.internal.files.Reread;
import io.holdfast.client.internal.files.TlsFiles;
import io.holdfast.client.internal.files.TokenFile;
import io.holdfast.client.internal.net.NioConnector;
import io.holdfast.client.internal.net.NioRuntime;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.Connector;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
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
  private static final String JACKSON = "com.fasterxml.jackson.core";

  private List<String> endpoints = List.of();
  private Duration sessionTtl = TTL_DEFAULT;
  private long sessionGraceMillis;
  private Duration requestTimeout = REQUEST_TIMEOUT_DEFAULT;
  private long cacheIdleMillis = CACHE_IDLE_MILLIS_DEFAULT;
  private int cachedLocksMax = CACHED_LOCKS_DEFAULT;
  private @Nullable String ownerName;
  private @Nullable Secret<String> bearerToken;
  private @Nullable Secret<SSLContext> tls;
  private @Nullable Executor callbackExecutor;
  private @Nullable LockObserver observer;
  private @Nullable ClientListener listener;
  private @Nullable ClientRuntime runtime;
  private @Nullable Connector connector;

  /** A token or a TLS context. Files are not read until a client is built. */
  private interface Secret<T> {
    Supplier<T> open() throws IOException;
  }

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
   * Applies those of these variables that are set and not empty; later calls override them.
   *
   * <ul>
   *   <li>{@code HOLDFAST_ENDPOINTS}: the {@link #endpoints}, separated by commas;
   *   <li>{@code HOLDFAST_BEARER_TOKEN_FILE}, or else {@code HOLDFAST_BEARER_TOKEN}: the {@link
   *       #bearerTokenFile} or the {@link #bearerToken};
   *   <li>{@code HOLDFAST_TLS_CA}, alone or with {@code HOLDFAST_TLS_CERTIFICATE} and {@code
   *       HOLDFAST_TLS_KEY}: the {@link #tlsFiles(Path, Path, Path) TLS files}.
   * </ul>
   *
   * <p>An empty TLS variable never turns TLS off: without a CA, {@link #build} refuses it.
   *
   * @param variables usually {@code System.getenv()}
   * @throws IllegalArgumentException if one is invalid, or lacks another
   */
  public ClientBuilder environment(Map<String, String> variables) {
    Environment environment = new Environment(variables);
    environment.text(Environment.ENDPOINTS).ifPresent(this::endpointsFromVariable);
    Optional<Path> tokenFile = environment.file(Environment.BEARER_TOKEN_FILE);
    if (tokenFile.isPresent()) {
      bearerTokenFile(tokenFile.get(), Environment.BEARER_TOKEN_FILE);
    } else {
      environment.text(Environment.BEARER_TOKEN).ifPresent(this::tokenFromVariable);
    }
    try {
      return tlsFromVariables(environment.tlsCa(), environment);
    } catch (IOException empty) {
      tls =
          () -> {
            throw empty; // Not before build(), because a later call may override it.
          };
      return this;
    }
  }

  private ClientBuilder tlsFromVariables(Optional<Path> ca, Environment environment) {
    Optional<Path> certificate = environment.file(Environment.TLS_CERTIFICATE);
    Optional<Path> key = environment.file(Environment.TLS_KEY);
    if (ca.isPresent() && certificate.isPresent() && key.isPresent()) {
      return tlsFiles(ca.get(), certificate.get(), key.get());
    }
    if (certificate.isPresent() || key.isPresent()) {
      throw new IllegalArgumentException(
          "%s and %s must be set together, and with %s"
              .formatted(Environment.TLS_CERTIFICATE, Environment.TLS_KEY, Environment.TLS_CA));
    }
    ca.ifPresent(this::tlsFiles);
    return this;
  }

  private void endpointsFromVariable(String list) {
    try {
      endpoints(Environment.items(list).toArray(String[]::new));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(Environment.ENDPOINTS + ": " + e.getMessage(), e);
    }
  }

  private void tokenFromVariable(String text) {
    try {
      bearerToken(TokenFile.parse(text, Environment.BEARER_TOKEN));
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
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

  /**
   * Lengthens the TTL of each session by this time, for work that needs it to stop. Keep-alives and
   * {@link Lease#onAtRisk} stay as early as without it. The service's maximum TTL shortens the
   * grace first; see {@link Lease#sessionGrace}. Up to one day; none if not set.
   */
  public ClientBuilder sessionGrace(Duration grace) {
    sessionGraceMillis = Durations.millis("sessionGrace", grace, 0, Limits.TTL_MILLIS_MAX);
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
    requireBearerToken(token);
    return bearerTokenSupplier(() -> token);
  }

  /**
   * Reads the token from a file, in {@link #build} and again for each connection, so that it can be
   * rotated. If a later read fails, the client logs a warning and uses the previous token. A pipe
   * is read once.
   */
  public ClientBuilder bearerTokenFile(Path file) {
    return bearerTokenFile(Objects.requireNonNull(file, "file"), "bearerTokenFile");
  }

  private ClientBuilder bearerTokenFile(Path file, String setting) {
    bearerToken = () -> withoutFlaw(TokenFile.open(file, setting, ClientBuilder::warn));
    return this;
  }

  /**
   * Asks for the token in {@link #build} and before each connection, then on a temporary thread. If
   * the supplier throws there, that attempt to connect fails.
   */
  public ClientBuilder bearerTokenSupplier(Supplier<String> current) {
    Objects.requireNonNull(current, "current");
    bearerToken = () -> () -> requireBearerToken(current.get());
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
    tls = context == null ? null : () -> () -> context;
    return this;
  }

  /**
   * Connects by TLS, and trusts only the CA certificates in a PEM file. It is read as a {@link
   * #bearerTokenFile} is.
   */
  public ClientBuilder tlsFiles(Path ca) {
    return tlsFiles(ca, null);
  }

  /**
   * As {@link #tlsFiles(Path)}, with a client certificate. While a renewed certificate and its key
   * do not match, the previous pair stays in use.
   *
   * @param certificate PEM: the client's certificate, followed by any intermediate CAs
   * @param key PEM: its private key, without a password; may be the same file
   */
  public ClientBuilder tlsFiles(Path ca, Path certificate, Path key) {
    Objects.requireNonNull(certificate, "certificate");
    Objects.requireNonNull(key, "key");
    return tlsFiles(ca, new TlsFiles.Own(certificate, key));
  }

  private ClientBuilder tlsFiles(Path ca, TlsFiles.@Nullable Own own) {
    Objects.requireNonNull(ca, "ca");
    tls = () -> withoutFlaw(TlsFiles.open(ca, own, ClientBuilder::warn));
    return this;
  }

  /**
   * As {@link #tls}, but asks for the context before each connection, on a temporary thread. If the
   * supplier throws, that attempt to connect fails.
   */
  public ClientBuilder tlsSupplier(Supplier<SSLContext> current) {
    Objects.requireNonNull(current, "current");
    tls = () -> current;
    return this;
  }

  /** Whether TLS has been turned on. For frameworks that let applications change a builder. */
  public boolean usesTls() {
    return tls != null;
  }

  private static <T> Supplier<T> withoutFlaw(Reread<T> files) throws IOException {
    Optional<String> flaw = files.firstFlaw();
    if (flaw.isPresent()) {
      throw new IOException(flaw.get());
    }
    return files;
  }

  private static void warn(String message) {
    ClientLog.log(Level.WARNING, message, null);
  }

  private static <T> @Nullable Supplier<T> open(@Nullable Secret<T> secret) {
    try {
      return secret == null ? null : secret.open();
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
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
   * all code of the application, and must not run it at once. TLS is then up to the connector, and
   * the token is read only once.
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
   * @throws IllegalArgumentException if a token file or TLS file cannot be used
   */
  public HoldfastClient build() {
    if (endpoints.isEmpty()) {
      throw new IllegalStateException(
          "no endpoints; call endpoints(\"host:7070\"), or set "
              + Environment.ENDPOINTS
              + " for a client from the environment");
    }
    requireJackson();
    Credentials credentials = new Credentials(open(bearerToken));
    CoreSettings settings =
        new CoreSettings(
            endpoints,
            CLIENT_NAME,
            credentials,
            sessionTtl.toMillis(),
            sessionGraceMillis,
            ownerName == null ? defaultOwnerName() : ownerName,
            requestTimeout.toNanos());
    LockCache.Settings cache = new LockCache.Settings(cacheIdleMillis * 1_000_000, cachedLocksMax);
    ClientListener events = listener == null ? ClientListener.logging() : listener;
    Executor executor = callbackExecutor;
    if (runtime != null && connector != null) {
      Callbacks callbacks = executor == null ? Callbacks.onThreads(null) : Callbacks.on(executor);
      return new HoldfastClient(runtime, connector, settings, cache, events, observer, callbacks);
    }
    Supplier<SSLContext> context = open(tls);
    NioRuntime own = NioRuntime.start("holdfast-client");
    Preloading.schedule(own);
    return new HoldfastClient(
        own,
        new NioConnector(own, credentials::refresh, context),
        settings,
        cache,
        events,
        observer,
        Callbacks.onThreads(executor));
  }

  /** An automatic module cannot require another module, so the application has to. */
  private static void requireJackson() {
    Module own = ClientBuilder.class.getModule();
    try {
      if (own.isNamed()) {
        Class.forName(JACKSON + ".JsonFactory", false, own.getClassLoader());
      }
    } catch (ClassNotFoundException missing) {
      throw new IllegalStateException(
          ("the client needs the module %1$s; add 'requires %1$s;' to your module-info.java, or"
                  + " start Java with --add-modules %1$s")
              .formatted(JACKSON),
          missing);
    }
  }
}
