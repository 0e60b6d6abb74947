package io.holdfast.server.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.api.Limits;
import io.holdfast.server.gateway.access.Gatekeeper;
import io.holdfast.server.gateway.access.GatewayException;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.server.security.CurrentPrincipals;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;

/** A real gateway on a port of the system's choice, with a fake peer behind it. */
public final class GatewayHarness implements AutoCloseable {
  public static final int PATIENCE_MILLIS = 30_000;
  public static final ObjectMapper JSON = new ObjectMapper();

  public final FakePeer peer = new FakePeer();
  public final Gateway gateway;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public GatewayHarness(GatewaySettings settings) throws GatewayException {
    gateway = Gateway.open(settings, peer, Optional.of(mayRead -> "# metrics\n"));
  }

  public static GatewayHarness open() throws GatewayException {
    return new GatewayHarness(new Settings().build());
  }

  /** Settings of a test: generous unless it says otherwise. */
  public static final class Settings {
    int loops = 1;
    int idleMillis = 600_000;
    int headerMillis = 600_000;
    int requestMillis = 600_000;
    int longPollMillis = 600_000;
    int heartbeatMillis = 600_000;
    public int drainMillis = 600_000;
    int bodyBytes = Limits.HTTP_BODY_BYTES_MAX;
    int headerBytes = 8_192;
    int uriBytes = 4_096;
    public int connections = 1_000;
    public int requestsInFlight = 10_000;
    public int requestsPerConnection = 1_000;
    int watchesPerConnection = 4;
    int unreadBytes = 16 << 20;
    public long clientBytes = 64 << 20;
    public int sharePercent = 100;
    Optional<GatewaySettings.Tls> tls = Optional.empty();
    Optional<CurrentPrincipals> principals = Optional.empty();

    public GatewaySettings build() {
      return new GatewaySettings(
          "127.0.0.1",
          0,
          loops,
          new GatewaySettings.Timeouts(
              idleMillis,
              headerMillis,
              requestMillis,
              longPollMillis,
              heartbeatMillis,
              drainMillis),
          new GatewaySettings.Bounds(
              bodyBytes,
              headerBytes,
              uriBytes,
              connections,
              requestsInFlight,
              requestsPerConnection,
              watchesPerConnection,
              unreadBytes,
              clientBytes,
              sharePercent),
          tls,
          new Gatekeeper(principals),
          "orders");
    }
  }

  URI uri(String path) {
    return URI.create("http://127.0.0.1:" + gateway.port() + path);
  }

  public HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(uri(path));
  }

  public HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    return client.send(request, HttpResponse.BodyHandlers.ofString());
  }

  public HttpClient client() {
    return client;
  }

  public HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(request(path).GET().build());
  }

  HttpResponse<String> post(String path, String body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder builder =
        request(path)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      builder.headers(headers);
    }
    return send(builder.build());
  }

  HttpResponse<String> delete(String path) throws IOException, InterruptedException {
    return send(request(path).DELETE().build());
  }

  public static JsonNode json(HttpResponse<String> response) throws IOException {
    return JSON.readTree(response.body());
  }

  public Socket socket() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port());
    socket.setSoTimeout(PATIENCE_MILLIS);
    return socket;
  }

  public RawStream stream() throws IOException {
    return RawStream.upgrade(socket());
  }

  @Override
  public void close() {
    gateway.close();
    peer.close();
  }
}
