package io.holdfast.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.api.Op;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigSources;
import io.holdfast.service.settings.TracedRequest;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerSpansTest {
  private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-";

  private final InMemorySpanExporter exported = InMemorySpanExporter.create();

  private List<SpanData> spansOf(
      String traceparent, boolean failed, TracedRequest.@Nullable Commit commit) {
    try (PeerSpans spans = new PeerSpans("peer-1", SimpleSpanProcessor.create(exported))) {
      long now = System.nanoTime();
      spans.served(
          new TracedRequest(
              Op.ACQUIRE, traceparent, List.of("a"), "granted", failed, now - 9_000, now, commit));
      return exported.getFinishedSpanItems();
    }
  }

  @Test
  void commitIsWithinTheServiceAndThatWithinTheClientsSpan() {
    long now = System.nanoTime();
    List<SpanData> spans =
        spansOf(TRACE + "01", false, new TracedRequest.Commit(7, now - 6_000, now - 2_000));
    assertThat(spans)
        .extracting(SpanData::getName)
        .containsExactly("holdfast.commit", "holdfast.serve");
    SpanData commit = spans.get(0);
    SpanData serve = spans.get(1);
    assertThat(serve.getParentSpanId()).isEqualTo("00f067aa0ba902b7");
    assertThat(commit.getParentSpanId()).isEqualTo(serve.getSpanId());
    assertThat(commit.getEndEpochNanos() - commit.getStartEpochNanos()).isEqualTo(4_000);
    assertThat(serve.getEndEpochNanos() - serve.getStartEpochNanos()).isEqualTo(9_000);
  }

  @Test
  void whatTheClientDoesNotSampleIsLeftOut() {
    assertThat(spansOf(TRACE + "00", false, null)).isEmpty();
    assertThat(spansOf("nonsense", false, null)).isEmpty();
    String noId = "00-" + "0".repeat(32) + "-00f067aa0ba902b7-01";
    assertThat(spansOf(noId, false, null)).isEmpty();
  }

  @Test
  void laterVersionsOfTheHeaderAreUnderstood() {
    String later = TRACE.replaceFirst("00", "cc") + "01-what-comes-next";
    assertThat(spansOf(later, false, null)).hasSize(1);
  }

  @Test
  void failedRequestHasTheStatusError() {
    assertThat(spansOf(TRACE + "01", true, null))
        .extracting(SpanData::getStatus)
        .containsExactly(StatusData.error());
  }

  @Test
  void acquireOverHttpIsSeenByTheCollector(@TempDir Path folder) throws Exception {
    ConcurrentLinkedQueue<String> collected = new ConcurrentLinkedQueue<>();
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext(
        "/v1/traces",
        exchange -> {
          collected.add(
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    collector.start();
    List<String> flags =
        List.of(
            "cluster.auto-init=true",
            "cluster.peers=1=127.0.0.1:" + Ports.reserve() + ":" + Ports.reserve(),
            "peer.id=1",
            "data.dir=" + folder,
            "traces.endpoint=http://127.0.0.1:" + collector.getAddress().getPort() + "/v1/traces");
    try (HoldfastServer server =
        HoldfastServer.start(Config.load(new ConfigSources(Optional.empty(), Map.of(), flags)))) {
      HttpRequest acquire =
          HttpRequest.newBuilder(
                  URI.create("http://127.0.0.1:" + server.clientPort() + "/v1/locks/a/acquire"))
              .header("traceparent", TRACE + "01")
              .POST(HttpRequest.BodyPublishers.ofString("{\"ttlMillis\":5000}"))
              .build();
      HttpResponse<String> answer =
          HttpClient.newHttpClient().send(acquire, HttpResponse.BodyHandlers.ofString());
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    } finally {
      collector.stop(0);
    }
    assertThat(String.join("", collected)).contains("holdfast.serve", "holdfast.commit", "peer-1");
  }
}
