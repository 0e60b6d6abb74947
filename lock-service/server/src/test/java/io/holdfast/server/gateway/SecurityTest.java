package io.holdfast.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.fixtures.Identity;
import io.holdfast.server.config.ClientCertificates;
import io.holdfast.server.config.TlsProvider;
import io.holdfast.server.gateway.access.GatewayException;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.server.security.CurrentPrincipals;
import io.holdfast.server.security.Principals;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class SecurityTest {

  @TempDir Path directory;

  private final GatewayHarness.Settings settings = new GatewayHarness.Settings();

  @Test
  void everythingButHealthNeedsAPrincipal() throws Exception {
    try (GatewayHarness harness = secured()) {
      for (String path : new String[] {"/v1/cluster", "/metrics", "/openapi.json", "/v1/locks"}) {
        HttpResponse<String> refused = harness.get(path);
        assertThat(refused.statusCode()).as(path).isEqualTo(401);
        assertThat(refused.headers().firstValue("www-authenticate")).contains("Bearer");
        assertThat(refused.body()).contains("\"error\":\"unauthorized\"");
      }
      assertThat(harness.get("/health/live").statusCode()).isEqualTo(200);
      assertThat(harness.get("/health/ready").statusCode()).isEqualTo(200);
      assertThat(call(harness, "wrong", "GET", "/v1/cluster", "").statusCode()).isEqualTo(401);
      assertThat(call(harness, "worker", "GET", "/v1/cluster", "").statusCode()).isEqualTo(200);
      assertThat(harness.peer.takeAsked().principal()).isEqualTo("worker");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "worker | POST | /v1/locks/jobs/1/acquire          | {\"session\":7}             | 200",
        "worker | POST | /v1/locks/other/acquire           | {\"session\":7}             | 403",
        "worker | POST | /v1/acquire-all | {\"session\":7,\"locks\":[\"jobs/1\",\"x\"]}    | 403",
        "worker | POST | /v1/locks/jobs/1/release          | {\"session\":7,\"token\":3} | 200",
        "worker | GET  | /v1/locks/jobs/1                  | ''                          | 200",
        "worker | GET  | /v1/locks/other                   | ''                          | 403",
        "worker | GET  | /v1/locks?prefix=jobs/            | ''                          | 200",
        "worker | GET  | /v1/locks?prefix=jobs             | ''                          | 403",
        "worker | GET  | /v1/locks                         | ''                          | 403",
        "worker | GET  | /v1/watch?prefix=                 | ''                          | 403",
        "worker | GET  | /v1/sessions                      | ''                          | 403",
        "worker | POST | /v1/locks/jobs/1/force-release    | {}                          | 403",
        "worker | POST | /v1/locks/jobs/1/resize           | {\"limit\":3}               | 403",
        "admin  | POST | /v1/locks/jobs/1/resize           | {\"limit\":3}               | 200",
        "reader | GET  | /v1/locks                         | ''                          | 200",
        "reader | POST | /v1/locks/jobs/1/check            | {\"token\":3}               | 200",
        "reader | POST | /v1/locks/jobs/1/acquire          | {\"session\":7}             | 403",
        "admin  | POST | /v1/locks/jobs/1/force-release    | {}                          | 200",
        "admin  | GET  | /v1/sessions                      | ''                          | 200",
        "admin  | GET  | /v1/locks/jobs/1                  | ''                          | 403",
      })
  void aPrincipalMayDoWhatItsPermissionsSay(
      String token, String method, String path, String body, int status) throws Exception {
    try (GatewayHarness harness = secured()) {
      HttpResponse<String> answer = call(harness, token, method, path, body);
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
      if (status == 403) {
        assertThat(answer.body()).contains("\"error\":\"forbidden\"", token);
        assertThat(harness.peer.wasAskedNothing()).isTrue();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void aHandshakeThatNeverBeginsTimesOut(TlsProvider provider) throws Exception {
    Identity server = Identity.create(directory, "server");
    settings.tls = Optional.of(tls(provider, server, ClientCertificates.NONE, Optional.empty()));
    settings.headerMillis = 300;
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        Socket silent = new Socket("127.0.0.1", harness.gateway.port())) {
      silent.setSoTimeout(GatewayHarness.PATIENCE_MILLIS);
      assertThat(silent.getInputStream().readAllBytes()).hasSizeLessThan(16); // At most an alert.
    }
  }

  @Test
  void aStreamIsIdentifiedByItsHello() throws Exception {
    try (GatewayHarness harness = secured()) {
      try (RawStream stream = harness.stream()) {
        stream.send(
            "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"t\",\"token\":\"bad\"}");
        assertThat(stream.next().path("error").asText()).isEqualTo("unauthorized");
        assertThat(stream.isEnded()).isTrue();
      }
      try (RawStream stream = harness.stream()) {
        stream.send(
            "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"t\",\"token\":\"worker\"}");
        assertThat(stream.next().path("ok").asBoolean()).isTrue();
        stream.send(
            "{\"id\":2,\"op\":\"acquire\",\"session\":7,\"lock\":\"jobs/1\",\"requestId\":1}");
        assertThat(stream.next().path("ok").asBoolean()).isTrue();
        assertThat(harness.peer.takeAsked().principal()).isEqualTo("worker");
        stream.send(StreamTest.acquire(3));
        JsonNode refused = stream.next();
        assertThat(refused.path("error").asText()).isEqualTo("forbidden");
        assertThat(refused.path("value").asText()).isEqualTo("a");
      }
    }
  }

  /** It says that it has no room for any byte of an answer, and asks again and again. */
  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void whoTakesNoAnswersOverHttpTwoIsCutOffBeforeTheyFillTheHeap(TlsProvider provider)
      throws Exception {
    Identity server = Identity.create(directory, "server");
    settings.tls = Optional.of(tls(provider, server, ClientCertificates.NONE, Optional.empty()));
    settings.clientBytes = 1 << 20;
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        SSLSocket socket =
            (SSLSocket)
                server
                    .trusted()
                    .getSocketFactory()
                    .createSocket("127.0.0.1", harness.gateway.port())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      socket.setSoTimeout(GatewayHarness.PATIENCE_MILLIS);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      out.writeBytes(frame(4, 0, 0, new byte[] {0, 4, 0, 0, 0, 0})); // SETTINGS: the window is 0.
      for (int stream = 1; stream < 400; stream += 2) {
        out.writeBytes(frame(1, 5, stream, header("/openapi.json")));
      }
      socket.getOutputStream().write(out.toByteArray());
      assertThat(isEndedAfterAll(socket.getInputStream())).isTrue();
    }
  }

  private static boolean isEndedAfterAll(InputStream in) throws IOException {
    try {
      in.transferTo(OutputStream.nullOutputStream());
      return true;
    } catch (SocketTimeoutException open) {
      return false;
    } catch (SocketException | SSLException reset) {
      return true;
    }
  }

  /** A frame of HTTP/2. */
  private static byte[] frame(int type, int flags, int stream, byte[] body) {
    return ByteBuffer.allocate(9 + body.length)
        .put((byte) 0)
        .putShort((short) body.length)
        .put((byte) type)
        .put((byte) flags)
        .putInt(stream)
        .put(body)
        .array();
  }

  /** The head of a GET, as HPACK writes it without a table. */
  private static byte[] header(String path) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (String text :
        List.of(":method", "GET", ":scheme", "https", ":path", path, ":authority", "x")) {
      if (text.startsWith(":")) {
        out.write(0);
      }
      out.write(text.length());
      out.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }
    return out.toByteArray();
  }

  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void overTlsBothVersionsOfHttpAreServedAndNothingInTheClear(TlsProvider provider)
      throws Exception {
    Identity server = Identity.create(directory, "server");
    settings.tls = Optional.of(tls(provider, server, ClientCertificates.NONE, Optional.empty()));
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      SSLContext context = server.trusted();
      for (HttpClient.Version version : HttpClient.Version.values()) {
        HttpClient client = HttpClient.newBuilder().sslContext(context).version(version).build();
        HttpResponse<String> answer = client.send(secure(harness), strings());
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.version()).isEqualTo(version);
        HttpRequest head =
            HttpRequest.newBuilder(answer.uri())
                .method("HEAD", HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> headers = client.send(head, strings());
        assertThat(headers.body()).isEmpty();
        assertThat(headers.headers().map()).containsKey("date");
        assertThat(headers.headers().firstValueAsLong("content-length"))
            .hasValue(answer.body().length());
      }
      assertThatThrownBy(() -> harness.get("/v1/cluster")).isInstanceOf(IOException.class);
      try (SSLSocket socket =
              (SSLSocket)
                  context.getSocketFactory().createSocket("127.0.0.1", harness.gateway.port());
          RawStream stream = RawStream.upgrade(socket)) {
        stream.hello();
      }
      try (SSLSocket old =
          (SSLSocket)
              context.getSocketFactory().createSocket("127.0.0.1", harness.gateway.port())) {
        assertThat(old.getSupportedProtocols()).contains("TLSv1.3");
        old.setEnabledProtocols(new String[] {"TLSv1.2"});
        old.startHandshake();
        assertThat(old.getSession().getProtocol()).isEqualTo("TLSv1.2");
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void aClientCertificateIsAskedForAndTellsWhoItIs(TlsProvider provider) throws Exception {
    Identity server = Identity.create(directory, "server");
    Identity worker = Identity.create(directory, "worker");
    Identity stranger = Identity.create(directory, "stranger");
    settings.tls =
        Optional.of(
            tls(
                provider,
                server,
                ClientCertificates.REQUIRED,
                Optional.of(worker.certificateFile())));
    settings.principals = Optional.of(principals());
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      SSLContext known = server.trustedBy(worker);
      for (int connection = 0; connection < 2; connection++) { // The second may resume the session.
        HttpClient client = HttpClient.newBuilder().sslContext(known).build();
        assertThat(client.send(secure(harness), strings()).statusCode()).isEqualTo(200);
        assertThat(harness.peer.takeAsked().principal()).isEqualTo("worker");
      }
      for (SSLContext context : new SSLContext[] {server.trusted(), server.trustedBy(stranger)}) {
        // Java 17's HttpClient can wait forever on an HTTP/2 connection that has just been closed.
        HttpsURLConnection unknown =
            (HttpsURLConnection) secure(harness).uri().toURL().openConnection();
        unknown.setSSLSocketFactory(context.getSocketFactory());
        unknown.setReadTimeout(30_000);
        assertThatThrownBy(unknown::getResponseCode)
            .isInstanceOf(IOException.class)
            .isNotInstanceOf(SocketTimeoutException.class);
      }
    }
  }

  @Test
  void aWrongKeyFileIsNamedWhenThePortIsOpened() throws Exception {
    Identity server = Identity.create(directory, "server");
    settings.tls =
        Optional.of(
            new GatewaySettings.Tls(
                server.certificateFile(),
                server.certificateFile(),
                ClientCertificates.NONE,
                Optional.empty(),
                TlsProvider.AUTO));
    assertThatThrownBy(() -> new GatewayHarness(settings.build()).close())
        .isInstanceOf(GatewayException.class)
        .hasMessageContaining("server.pem holds no private key")
        .hasMessageContaining("tls.*");
  }

  private static GatewaySettings.Tls tls(
      TlsProvider provider, Identity server, ClientCertificates wanted, Optional<Path> authority) {
    return new GatewaySettings.Tls(
        server.certificateFile(), server.keyFile(), wanted, authority, provider);
  }

  private static HttpRequest secure(GatewayHarness harness) {
    URI uri = URI.create("https://127.0.0.1:" + harness.gateway.port() + "/v1/cluster");
    return HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(30)).build();
  }

  private static HttpResponse.BodyHandler<String> strings() {
    return HttpResponse.BodyHandlers.ofString();
  }

  private GatewayHarness secured() throws Exception {
    settings.principals = Optional.of(principals());
    return new GatewayHarness(settings.build());
  }

  private CurrentPrincipals principals() throws Exception {
    Path file = directory.resolve("principals.json");
    Files.writeString(
        file,
        "{\"principals\":["
            + principal("worker", "jobs/", "\"acquire\",\"read\"")
            + ","
            + principal("reader", "", "\"read\"")
            + ","
            + principal("admin", "", "\"admin\"")
            + "]}");
    return new CurrentPrincipals(file);
  }

  private static String principal(String name, String prefix, String allow) {
    return "{\"name\":\"%s\",\"tokenSha256\":[\"%s\"],\"certificateSubjects\":[\"%s\"],%s}"
        .formatted(
            name,
            Principals.hash(name),
            "CN=" + name + ",O=Example",
            "\"permissions\":[{\"prefix\":\"" + prefix + "\",\"allow\":[" + allow + "]}]");
  }

  private static HttpResponse<String> call(
      GatewayHarness harness, String token, String method, String path, String body)
      throws Exception {
    return harness.send(
        harness
            .request(path)
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build());
  }
}
