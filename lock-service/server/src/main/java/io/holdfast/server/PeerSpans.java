package io.holdfast.server;

import io.holdfast.api.Names;
import io.holdfast.service.settings.TracedRequest;
import io.holdfast.service.settings.Traces;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes spans of traced acquires: {@code holdfast.serve}, from the arrival at this peer to the
 * answer, and within it, on the leader, {@code holdfast.commit}. What the client does not sample is
 * left out. If the collector is slow or away, spans are dropped and no request waits.
 */
final class PeerSpans implements Traces, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.server");
  private static final AttributeKey<List<String>> LOCKS =
      AttributeKey.stringArrayKey("holdfast.lock");
  private static final AttributeKey<String> OUTCOME = AttributeKey.stringKey("holdfast.outcome");
  private static final AttributeKey<Long> INDEX = AttributeKey.longKey("holdfast.index");
  private static final long STOP_MILLIS_MAX = 2_000;

  /** Kept here, because Java forgets a logger, and its handlers, that is not referred to. */
  private static final java.util.logging.Logger EXPORTER =
      java.util.logging.Logger.getLogger("io.opentelemetry");

  private final SdkTracerProvider provider;
  private final Tracer tracer;

  PeerSpans(String peer, SpanProcessor processor) {
    this.provider =
        SdkTracerProvider.builder()
            .setResource(
                Resource.create(
                    Attributes.builder()
                        .put("service.name", "holdfast")
                        .put("service.version", Version.current())
                        .put("service.instance.id", peer)
                        .build()))
            .addSpanProcessor(processor)
            .build();
    this.tracer = provider.get("io.holdfast.server");
  }

  /**
   * Spans that go to a collector.
   *
   * @param endpoint where it takes OTLP over HTTP, the path included
   */
  static PeerSpans to(String endpoint, String peer) {
    return new PeerSpans(
        peer,
        BatchSpanProcessor.builder(OtlpHttpSpanExporter.builder().setEndpoint(endpoint).build())
            .build());
  }

  /** Sends what OpenTelemetry logs anywhere in this process to the peer's log. */
  static void takeOverExporterLog(String endpoint) {
    EXPORTER.setUseParentHandlers(false);
    EXPORTER.addHandler(new Complaints(endpoint));
  }

  @Override
  public void served(TracedRequest request) {
    SpanContext caller = callerOf(request);
    if (!caller.isValid() || !caller.isSampled()) {
      return;
    }
    Context parent = Context.root().with(Span.wrap(caller));
    Clock clock = new Clock();
    Span serve =
        span("holdfast.serve", parent, clock.at(request.beganNanos()))
            .setSpanKind(SpanKind.SERVER)
            .setAttribute(LOCKS, request.locks())
            .setAttribute(OUTCOME, request.outcome())
            .startSpan();
    TracedRequest.Commit commit = request.commit();
    if (commit != null) {
      span("holdfast.commit", parent.with(serve), clock.at(commit.proposedNanos()))
          .setAttribute(INDEX, commit.index())
          .startSpan()
          .end(clock.at(commit.appliedNanos()));
    }
    if (request.failed()) {
      serve.setStatus(StatusCode.ERROR);
    }
    serve.end(clock.at(request.answeredNanos()));
  }

  private static SpanContext callerOf(TracedRequest request) {
    if (!Names.isTraceparent(request.traceparent())) {
      return SpanContext.getInvalid();
    }
    String[] parts = request.traceparent().split("-", -1);
    return SpanContext.createFromRemoteParent(
        parts[1], parts[2], TraceFlags.fromHex(parts[3], 0), TraceState.getDefault());
  }

  private SpanBuilder span(String name, Context parent, Instant start) {
    return tracer.spanBuilder(name).setParent(parent).setStartTimestamp(start);
  }

  /** What the exporter logs becomes one line of this peer's log, once in a minute at most. */
  private static final class Complaints extends Handler {
    private static final long APART_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String endpoint;
    private long loggedNanos = System.nanoTime() - APART_NANOS;

    Complaints(String endpoint) {
      this.endpoint = endpoint;
    }

    @Override
    public synchronized void publish(LogRecord complaint) {
      long now = System.nanoTime();
      if (complaint.getLevel().intValue() >= Level.WARNING.intValue()
          && now - loggedNanos >= APART_NANOS) {
        loggedNanos = now;
        LOG.warn("dropping spans: {} does not accept them: {}", endpoint, complaint.getMessage());
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }

  /** Turns times of the event loop into those of the wall clock. */
  private static final class Clock {
    private final Instant now = Instant.now();
    private final long nowNanos = System.nanoTime();

    Instant at(long nanos) {
      return now.minusNanos(nowNanos - nanos);
    }
  }

  /** Sends what is left, for a moment at most. */
  @Override
  public void close() {
    provider.shutdown().join(STOP_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }
}
