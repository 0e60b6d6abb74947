package io.holdfast.client.internal.net;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.core.json.PackageVersion;
import io.holdfast.client.spi.Connector;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Connects over TCP, with TLS if there is a context for it. */
public final class NioConnector implements Connector {
  /** Far more than the endpoints that a client uses at one time. */
  private static final int ENDPOINTS_MAX = 1_024;

  private static final int JACKSON_MINOR_MIN = 16;

  private final NioRuntime runtime;
  private final Runnable refreshCredentials;
  private final @Nullable Supplier<SSLContext> tls;
  private final Names names = new Names(InetAddress::getAllByName);

  /** By endpoint, so that each address of each name gets its turn. */
  private final Map<String, Integer> attempts = new HashMap<>();

  public NioConnector(NioRuntime runtime, @Nullable SSLContext tls) {
    this(runtime, () -> {}, tls == null ? null : () -> tls);
  }

  /** Calls {@code refreshCredentials} and {@code tls} before each connection; they may block. */
  public NioConnector(
      NioRuntime runtime, Runnable refreshCredentials, @Nullable Supplier<SSLContext> tls) {
    this.runtime = runtime;
    this.refreshCredentials = refreshCredentials;
    this.tls = tls;
  }

  @Override
  public Connection connect(String address, Listener listener) {
    int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    NioConnection connection = new NioConnection(runtime, address, listener);
    Version jackson = PackageVersion.VERSION;
    if (jackson.getMinorVersion() < JACKSON_MINOR_MIN) { // The codec would fail to link.
      String why =
          "the client needs jackson-core 2.%s or later, but the class path has %s"
              .formatted(JACKSON_MINOR_MIN, jackson);
      runtime.execute(() -> connection.fail(why));
    } else {
      resolve(connection, listener, host(address), port, nextAttempt(address));
    }
    return connection;
  }

  @Override
  public void expect(List<String> addresses) {
    names.expect(addresses.stream().map(NioConnector::host).collect(Collectors.toSet()));
  }

  @Override
  public boolean usesTls() {
    return tls != null;
  }

  private static String host(String address) {
    String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  /** Counts the attempts at one endpoint, from 0. */
  int nextAttempt(String address) {
    if (attempts.size() > ENDPOINTS_MAX) {
      attempts.clear();
    }
    return attempts.merge(address, 1, Integer::sum) - 1;
  }

  /** A temporary thread looks the name up and reads files, because that may take long. */
  private void resolve(
      NioConnection connection, Listener listener, String host, int port, int attempt) {
    Thread resolver =
        new Thread(
            () -> {
              try {
                Names.Found found = names.addressesOf(host);
                if (!found.current()) {
                  runtime.execute(listener::usesFormerAddress);
                }
                List<InetAddress> all = found.addresses();
                InetAddress chosen = all.get(Math.floorMod(attempt, all.size()));
                InetSocketAddress target = new InetSocketAddress(chosen, port);
                refreshCredentials.run();
                TlsSession session = tls == null ? null : new TlsSession(tls.get(), host, port);
                runtime.execute(() -> connection.connectTo(target, session));
              } catch (UnknownHostException unknown) {
                runtime.execute(() -> connection.fail("host '" + host + "' is not known"));
              } catch (RuntimeException failed) {
                runtime.execute(() -> connection.fail("no token or TLS context: " + failed));
              }
            },
            "holdfast-resolver");
    resolver.setDaemon(true);
    resolver.start();
  }
}
