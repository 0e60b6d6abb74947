package io.holdfast.server.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.server.gateway.access.GatewayException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.Charset;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Names as common clients send them, and what RFC 9110 requires of every server. */
class HttpConventionsTest {
  private static final Pattern DATE =
      Pattern.compile("\r\ndate: (\\w{3}, \\d\\d \\w{3} \\d{4} [\\d:]{8} GMT)\r\n");

  private final GatewayHarness harness = GatewayHarness.open();

  HttpConventionsTest() throws GatewayException {}

  @AfterEach
  void close() {
    harness.close();
  }

  /** Sends a request without a body, and reads the head of the answer. */
  private static String head(Socket socket, String line, Charset charset) throws IOException {
    socket.getOutputStream().write((line + " HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(charset));
    return RawStream.readHead(new DataInputStream(socket.getInputStream()));
  }

  private String head(String line, Charset charset) throws IOException {
    try (Socket socket = harness.socket()) {
      return head(socket, line, charset);
    }
  }

  private Request asked(String target, Charset charset) throws Exception {
    assertThat(head("GET " + target, charset)).as(target).startsWith("HTTP/1.1 200");
    return harness.peer.takeAsked().request();
  }

  @Test
  void unescapedNamesAreUtf8() throws Exception {
    // The last bytes of à and Å are white space in Latin-1.
    for (String name : List.of("müller", "voilà", "Å", "東京/1", "🔒")) {
      assertThat(asked("/v1/locks/" + name, UTF_8)).isEqualTo(new Request.GetLock(name, false));
      assertThat(asked("/v1/locks?prefix=" + name, UTF_8)).extracting("prefix").isEqualTo(name);
      assertThat(asked("/v1/watch?lock=" + name, UTF_8)).extracting("lock").isEqualTo(name);
    }
    assertThat(asked("/v1/locks/ü%20%C3%BC", UTF_8)).extracting("lock").isEqualTo("ü ü");
  }

  @Test
  void bytesThatAreNoUtf8AreRefused() throws Exception {
    assertThat(head("GET /v1/locks/müller", ISO_8859_1)).startsWith("HTTP/1.1 400");
    assertThat(head("GET /v1/locks/m%FCller", UTF_8)).startsWith("HTTP/1.1 400");
  }

  @Test
  void aPlusIsAPlusAndAnEmptyPageSaysSo() throws Exception {
    assertThat(asked("/v1/locks?prefix=c++/", UTF_8)).extracting("prefix").isEqualTo("c++/");
    assertThat(harness.get("/v1/locks?prefix=c++/").body()).doesNotContain("hint");
    harness.peer.answer(request -> new Reply.LockPage(List.of(), false, 42));
    assertThat(
            GatewayHarness.json(harness.get("/v1/locks?max=5&prefix=new+york/"))
                .path("hint")
                .asText())
        .contains("write a space as %20");
    assertThat(harness.get("/v1/locks?prefix=c%2B%2B/").body()).doesNotContain("hint");
    assertThat(harness.get("/v1/locks?prefix=c&after=c++").body()).doesNotContain("hint");
  }

  /** A body would be taken for the head of the next answer on the connection. */
  @Test
  void headAnswersAsGetDoesWithoutABody() throws Exception {
    try (Socket socket = harness.socket()) {
      for (String path :
          List.of("/health/ready", "/metrics", "/console", "/", "/v1/locks/a", "/nothing")) {
        var get = harness.get(path);
        assertThat(head(socket, "HEAD " + path, UTF_8))
            .startsWith("HTTP/1.1 " + get.statusCode())
            .contains("content-type: " + get.headers().firstValue("content-type").orElseThrow())
            .contains("content-length: " + get.body().getBytes(UTF_8).length + "\r\n");
      }
      assertThat(head(socket, "HEAD /v1/stream", UTF_8)).startsWith("HTTP/1.1 426");
      assertThat(head(socket, "HEAD /v1/acquire-all", UTF_8)).startsWith("HTTP/1.1 405");
    }
  }

  @Test
  void headLeavesNoWatchAndMakesNoBackup() throws Exception {
    try (Socket socket = harness.socket()) {
      assertThat(head(socket, "HEAD /v1/watch?lock=a", UTF_8))
          .startsWith("HTTP/1.1 200")
          .contains("text/event-stream")
          .doesNotContain("content-length");
      assertThat(harness.peer.takeClosed()).isSameAs(harness.peer.takeAsked().channel());
      // This peer fails every backup.
      assertThat(head(socket, "HEAD /v1/snapshot", UTF_8))
          .startsWith("HTTP/1.1 200")
          .contains("application/octet-stream");
    }
  }

  @Test
  void everyKindOfAnswerHasADate() throws Exception {
    for (String line :
        List.of(
            "GET /health/ready",
            "GET /nothing",
            "GET /v1/watch?lock=a",
            "GET /" + "a".repeat(5_000))) {
      Instant before = Instant.now().truncatedTo(ChronoUnit.SECONDS);
      Matcher date = DATE.matcher(head(line, UTF_8));
      assertThat(date.find()).as(line).isTrue();
      assertThat(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date.group(1), Instant::from))
          .isBetween(before, Instant.now());
    }
  }

  @Test
  void aForcedReleaseWithoutADelaySaysSo() throws Exception {
    harness.peer.answer(request -> new Reply.ForceReleased("a", 1, false, null));
    assertThat(harness.post("/v1/locks/a/force-release", "").body())
        .contains("freed at once", "feature level 11");
  }
}
