package io.holdfast.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.SessionRow;
import io.holdfast.client.internal.files.PemFile;
import io.holdfast.fixtures.Identity;
import io.holdfast.server.config.ClientCertificates;
import io.holdfast.server.config.TlsProvider;
import io.holdfast.server.gateway.access.AuditLog;
import io.holdfast.server.gateway.access.GatewayException;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.server.security.CurrentPrincipals;
import io.holdfast.server.security.Principals;
import io.holdfast.server.security.PrincipalsException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** What an operator does while the peer runs: replaces secrets, ends sessions, reads the trail. */
@Tag("slow")
class OperatedSecurityTest {
  @TempDir Path directory;

  private final GatewayHarness.Settings settings = new GatewayHarness.Settings();
  private final Logger trail = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

  @BeforeEach
  void listen() {
    lines.start();
    trail.addAppender(lines);
  }

  @AfterEach
  void stopListening() {
    trail.detachAppender(lines);
  }

  @Test
  void aPrincipalThatWasRemovedIsCutOffAndTheOthersStay() throws Exception {
    settings.headerMillis = 2_000; // The loop looks after its clients four times as often.
    CurrentPrincipals principals = principals("worker", "ops");
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        RawStream worker = harness.stream();
        RawStream ops = harness.stream()) {
      hello(worker, "worker");
      hello(ops, "ops");
      write("ops");
      principals.reload();
      assertThat(worker.isEnded()).isTrue();
      assertThat(as(harness, "worker", "GET", "/v1/cluster").statusCode()).isEqualTo(401);
      ops.send(StreamTest.acquire(2));
      assertThat(ops.next().path("ok").asBoolean()).isTrue();
    }
  }

  @Test
  void aMistakeInTheFileLeavesThePrincipalsInForce() throws Exception {
    CurrentPrincipals principals = principals("worker");
    Files.writeString(directory.resolve("principals.json"), "{\"principals\": [");
    assertThatThrownBy(principals::reload).isInstanceOf(PrincipalsException.class);
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      assertThat(as(harness, "worker", "GET", "/v1/cluster").statusCode()).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void aNewCertificateIsShownWithoutARestartAndAWrongOneIsNot(TlsProvider provider)
      throws Exception {
    Identity former = Identity.create(directory, "former");
    Identity next = Identity.create(directory, "next");
    Path certificate = Files.copy(former.certificateFile(), directory.resolve("server.pem"));
    Path key = Files.copy(former.keyFile(), directory.resolve("server.key"));
    settings.tls =
        Optional.of(
            new GatewaySettings.Tls(
                certificate, key, ClientCertificates.NONE, Optional.empty(), provider));
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      assertServedTo(harness, former);
      Files.copy(next.certificateFile(), certificate, StandardCopyOption.REPLACE_EXISTING);
      assertThatThrownBy(harness.gateway::reloadCertificates).isInstanceOf(GatewayException.class);
      assertServedTo(harness, former);
      Files.copy(next.keyFile(), key, StandardCopyOption.REPLACE_EXISTING);
      harness.gateway.reloadCertificates();
      assertServedTo(harness, next);
      X509Certificate shown = (X509Certificate) PemFile.read(certificate).certificates().get(0);
      assertThat(harness.gateway.metrics().certificateExpirySeconds())
          .isEqualTo(shown.getNotAfter().toInstant().getEpochSecond());
    }
  }

  @Test
  void theExpiryOfTheClientsCaIsReportedUntilItIsReplaced() throws Exception {
    Identity own = Identity.create(directory, "own");
    Path authority = Identity.create(directory, "authority", 5).certificateFile();
    settings.tls =
        Optional.of(
            new GatewaySettings.Tls(
                own.certificateFile(),
                own.keyFile(),
                ClientCertificates.REQUIRED,
                Optional.of(authority),
                TlsProvider.JDK));
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      X509Certificate ending = (X509Certificate) PemFile.read(authority).certificates().get(0);
      long end = ending.getNotAfter().toInstant().getEpochSecond();
      assertThat(harness.gateway.metrics().certificateExpirySeconds()).isEqualTo(end);
      Files.copy(own.certificateFile(), authority, StandardCopyOption.REPLACE_EXISTING);
      harness.gateway.reloadCertificates();
      assertThat(harness.gateway.metrics().certificateExpirySeconds()).isGreaterThan(end);
    }
  }

  @Test
  void anAdministratorEndsEverySessionOfAPrincipal() throws Exception {
    principals("worker", "ops");
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      harness.peer.answer(
          request ->
              request instanceof Request.ListSessions list
                  ? new Reply.SessionPage(sessions(list.after()), list.after() == 0, 42)
                  : FakePeer.fullReply(request));
      assertThat(as(harness, "worker", "DELETE", "/v1/sessions?principal=worker").statusCode())
          .isEqualTo(403);
      assertThat(as(harness, "ops", "DELETE", "/v1/sessions").statusCode()).isEqualTo(400);
      assertThat(harness.peer.wasAskedNothing()).isTrue();
      HttpResponse<String> answer = as(harness, "ops", "DELETE", "/v1/sessions?principal=worker");
      assertThat(answer.statusCode()).isEqualTo(200);
      assertThat(answer.body()).contains("\"sessions\":3");
      assertThat(line("endSessions")).contains("principal=\"ops\"", "3 sessions of worker");
    }
  }

  private static List<SessionRow> sessions(long after) {
    return after == 0
        ? List.of(session(1, "worker"), session(2, "other"), session(3, "worker"))
        : List.of(session(4, "worker"));
  }

  private static SessionRow session(long id, String principal) {
    return new SessionRow(id, 10_000, "job", principal, 0, 0);
  }

  @Test
  void theTrailNamesWhoTookWhichLock() throws Exception {
    principals("worker", "ops");
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      String path = "/v1/locks/jobs/1/force-release";
      String why = path + "?reason=stuck%20since%20noon";
      assertThat(as(harness, "ops", "POST", why).statusCode()).isEqualTo(200);
      assertThat(line("forceRelease"))
          .contains("principal=\"ops\"", "from=\"127.0.0.1:", "lock=\"jobs/1\"", "result=")
          .contains("reason=\"stuck since noon\"", "index=\"41\"")
          .contains("{\"result\":\"forceReleased\",\"lock\":\"jobs/1\",\"released\":");
      assertThat(as(harness, "ops", "POST", path + "?reason=a%0Ab").statusCode()).isEqualTo(400);
      assertThat(as(harness, "worker", "POST", path).statusCode()).isEqualTo(403);
      assertThat(line("forbidden")).contains("principal=\"worker\"", "no admin permission");
      assertThat(as(harness, "S3cr3t", "GET", "/v1/cluster").statusCode()).isEqualTo(401);
      assertThat(line("unauthorized")).contains("from=\"127.0.0.1:").doesNotContain("S3cr3t");
    }
  }

  @Test
  void theTrailHasTheLogIndexOfARequestOnAStream() throws Exception {
    principals("ops");
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        RawStream stream = harness.stream()) {
      hello(stream, "ops");
      stream.send("{\"id\":2,\"op\":\"forget\",\"lock\":\"jobs/1\"}");
      stream.next();
      assertThat(line("forget")).contains("index=\"41\"");
    }
  }

  @Test
  void aMembershipChangeIsRecordedWithItsOwnIndex() throws Exception {
    try (GatewayHarness harness = GatewayHarness.open()) {
      assertThat(harness.delete("/v1/members/4").statusCode()).isEqualTo(200);
      assertThat(line("removeMember")).contains("index=\"42\"");
    }
  }

  @ParameterizedTest
  @CsvSource({"/v1/members/4, removeMember", "/v1/sessions?principal=worker, endSessions"})
  void aRequestWhoseCallerLeavesIsRecorded(String path, String event) throws Exception {
    try (GatewayHarness harness = GatewayHarness.open()) {
      harness.peer.answer(request -> null);
      try (Socket socket = harness.socket()) {
        String head = "DELETE " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
        harness.peer.takeAsked();
      }
      harness.peer.takeClosed();
      assertThat(line(event)).contains("result=\"outcome-unknown\"").doesNotContain("index=");
    }
  }

  @Test
  void aRequestOnAStreamThatEndsIsRecorded() throws Exception {
    try (GatewayHarness harness = GatewayHarness.open()) {
      try (RawStream stream = harness.stream().hello()) {
        harness.peer.answer(request -> null);
        stream.send("{\"id\":2,\"op\":\"forget\",\"lock\":\"jobs/1\"}");
        harness.peer.takeAsked();
      }
      harness.peer.takeClosed();
      assertThat(line("forget")).contains("result=\"outcome-unknown\"");
    }
  }

  @Test
  void requestsThatThePeerRefusesAreRecordedOnce() throws Exception {
    try (GatewayHarness harness = GatewayHarness.open()) {
      assertThat(harness.get("/v1/snapshot").statusCode()).isEqualTo(503);
      assertThat(line("snapshot")).contains("result=\"unavailable\"");
      harness.peer.accept(false);
      assertThat(harness.delete("/v1/members/4").statusCode()).isEqualTo(503);
      assertThat(harness.delete("/v1/sessions?principal=worker").statusCode()).isEqualTo(503);
      assertThat(lines.list)
          .extracting(ILoggingEvent::getMessage)
          .containsExactly("snapshot", "removeMember", "endSessions");
    }
  }

  private String line(String message) {
    return lines.list.stream()
        .filter(event -> event.getMessage().equals(message))
        .map(event -> String.valueOf(event.getKeyValuePairs()))
        .findFirst()
        .orElseThrow();
  }

  private static void assertServedTo(GatewayHarness harness, Identity trusted) throws Exception {
    URI uri = URI.create("https://127.0.0.1:" + harness.gateway.port() + "/v1/cluster");
    HttpClient client = HttpClient.newBuilder().sslContext(trusted.trusted()).build();
    HttpResponse<String> answer =
        client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.version()).isEqualTo(HttpClient.Version.HTTP_2);
  }

  private static void hello(RawStream stream, String token) throws Exception {
    stream.send(
        "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"t\",\"token\":\"" + token + "\"}");
    assertThat(stream.next().path("ok").asBoolean()).isTrue();
  }

  private static HttpResponse<String> as(
      GatewayHarness harness, String token, String method, String path) throws Exception {
    return harness.send(
        harness
            .request(path)
            .header("Authorization", "Bearer " + token)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build());
  }

  private CurrentPrincipals principals(String... names) throws Exception {
    write(names);
    CurrentPrincipals principals = new CurrentPrincipals(directory.resolve("principals.json"));
    settings.principals = Optional.of(principals);
    return principals;
  }

  /** "ops" is an administrator, all others may acquire. The name is the token. */
  private void write(String... names) throws Exception {
    StringBuilder text = new StringBuilder("{\"principals\":[");
    for (String name : names) {
      text.append(text.toString().endsWith("[") ? "" : ",")
          .append(
              "{\"name\":\"%s\",\"tokenSha256\":[\"%s\"],\"permissions\":[{\"prefix\":\"\",\"allow\":[%s]}]}"
                  .formatted(
                      name,
                      Principals.hash(name),
                      name.equals("ops") ? "\"acquire\",\"admin\"" : "\"acquire\""));
    }
    Files.writeString(directory.resolve("principals.json"), text.append("]}"));
  }
}
