package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.Answers;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.holdfast.cluster.Keychain;
import io.holdfast.cli.http.ClientAccess;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.internal.net.NioConnector;
import io.holdfast.client.internal.net.NioRuntime;
import io.holdfast.client.spi.Connector;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A client with its real network code, which a workload can pause and kill. */
final class RealTestClient implements TestClient {
  private final NioRuntime runtime;
  private final Tracking connector;
  private final HoldfastClient client;
  private volatile long pausedUntilNanos;
  private volatile boolean dead;

  RealTestClient(List<String> endpoints, ClientOptions options, Executor callbacks) {
    this(endpoints, options, callbacks, Keychain.of(endpoints.get(0)));
  }

  private RealTestClient(
      List<String> endpoints, ClientOptions options, Executor callbacks, ClientAccess access) {
    this(endpoints, options, callbacks, silentBuilder(access), access.tls().orElse(null));
  }

  RealTestClient(
      List<String> endpoints,
      ClientOptions options,
      Executor callbacks,
      ClientBuilder builder,
      @Nullable SSLContext tls) {
    this.runtime = NioRuntime.start("chaos-" + options.name());
    this.connector = new Tracking(new NioConnector(runtime, tls));
    this.client =
        builder
            .endpoints(endpoints.toArray(String[]::new))
            .sessionTtl(options.sessionTtl())
            .requestTimeout(options.requestTimeout())
            .ownerName(options.name())
            .callbackExecutor(callbacks)
            .transport(runtime, connector)
            .build();
  }

  private static ClientBuilder silentBuilder(ClientAccess access) {
    ClientBuilder builder = HoldfastClient.builder().listener(new ClientListener() {});
    access.token().ifPresent(builder::bearerToken);
    return builder;
  }

  /** Remembers the connections, because they end with a dying process. */
  private static final class Tracking implements Connector {
    private final Connector actual;
    private final Answers answers = new Answers();
    private final Set<Connection> connections = Collections.newSetFromMap(new WeakHashMap<>());

    private Tracking(Connector actual) {
      this.actual = actual;
    }

    @Override
    public Connection connect(String address, Listener listener) {
      Connection connection =
          actual.connect(address, new AnswerListener(listener, address, answers));
      connections.add(connection);
      return connection;
    }

    @Override
    public boolean usesTls() {
      return actual.usesTls();
    }

    private void closeAll() {
      connections.forEach(Connection::close);
      connections.clear();
    }
  }

  @Override
  public HoldfastClient api() {
    return client;
  }

  /** This task blocks the client's only thread, so no other task or timer runs meanwhile. */
  @Override
  public void pause(long nanos) {
    long until = System.nanoTime() + nanos;
    boolean paused = pausedUntilNanos - System.nanoTime() > 0;
    pausedUntilNanos = until;
    if (paused) {
      return;
    }
    Thread pausing = new Thread(() -> runtime.execute(this::sleep), "chaos-pause");
    pausing.setDaemon(true);
    pausing.start();
  }

  private void sleep() {
    long left = pausedUntilNanos - System.nanoTime();
    while (left > 0 && !dead) {
      LockSupport.parkNanos(this, left);
      left = pausedUntilNanos - System.nanoTime();
    }
  }

  @Override
  public Answers answers() {
    return connector.answers;
  }

  @Override
  public void crash() {
    dead = true;
    runtime.execute(
        () -> {
          connector.closeAll();
          runtime.close();
        });
  }

  @Override
  public CompletableFuture<Void> close() {
    // Unlike closeAsync, close does not wait for slow work.
    return dead
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(client::close, task -> new Thread(task, "close").start());
  }
}
