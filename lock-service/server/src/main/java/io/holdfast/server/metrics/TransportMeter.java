package io.holdfast.server.metrics;

import io.holdfast.server.transport.TransportMetrics;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The metrics of the transport: for each link, or for all of it. */
@SuppressWarnings("ImmutableEnumChecker") // The functions are pure.
enum TransportMeter {
  SENT_FRAMES("sent_frames", "Messages written to the socket", perPeer(p -> p.sent().frames())),
  SENT_BYTES("sent_bytes", "Bytes written to the socket", perPeer(p -> p.sent().bytes())),
  IN_FLIGHT_BYTES(
      "in_flight_bytes",
      "Bytes queued but not yet written to the socket",
      perPeer(p -> p.sent().inFlightBytes())),
  ROUND_TRIP_SECONDS(
      "round_trip_seconds",
      "Median round trip of the last five pings; NaN if unknown",
      perPeer(p -> p.roundTripMicros() < 0 ? Double.NaN : p.roundTripMicros() / 1e6)),
  RECEIVED_FRAMES("received_frames", "Messages received", perPeer(p -> p.received().frames())),
  RECEIVED_BYTES("received_bytes", "Bytes received", perPeer(p -> p.received().bytes())),
  DROPPED_BACKLOG(
      "dropped_backlog",
      "Messages dropped because the other peer is not reading",
      perPeer(p -> p.dropped().backlog())),
  DROPPED_UNREACHABLE(
      "dropped_unreachable",
      "Messages dropped because there was no connection",
      perPeer(p -> p.dropped().unreachable())),
  DROPPED_STALE(
      "dropped_stale",
      "Messages dropped when their connection was abandoned",
      perPeer(p -> p.dropped().stale())),
  CONNECTIONS_OPENED(
      "connections_opened",
      "Connections made; all but the first are reconnects",
      perPeer(p -> p.connections().opened())),
  CONNECTIONS_LOST(
      "connections_lost",
      "Times the other side closed the connection",
      perPeer(p -> p.connections().lost())),
  RESTARTS(
      "restarts",
      "Times the other side was seen to have restarted",
      perPeer(p -> p.connections().restarts())),
  REFUSED_FRAMES(
      "refused_frames",
      "Frames refused because they were corrupt, or from another cluster or version",
      whole(m -> m.refusedFrames().values().stream().mapToLong(Long::longValue).sum())),
  BROKEN_CONNECTIONS(
      "broken_connections",
      "Connections closed because of malformed data",
      whole(TransportMetrics::brokenConnections));

  private final String metricName;
  private final String description;
  private final Reading reading;

  TransportMeter(String metricName, String description, Reading reading) {
    this.metricName = metricName;
    this.description = description;
    this.reading = reading;
  }

  /** Exactly one of them is given. */
  private record Reading(
      @Nullable ToDoubleFunction<TransportMetrics.Peer> ofLink,
      @Nullable ToDoubleFunction<TransportMetrics> ofWhole) {}

  private static Reading perPeer(ToDoubleFunction<TransportMetrics.Peer> read) {
    return new Reading(read, null);
  }

  private static Reading whole(ToDoubleFunction<TransportMetrics> read) {
    return new Reading(null, read);
  }

  String metricName() {
    return metricName;
  }

  String description() {
    return description;
  }

  boolean isPerPeer() {
    return reading.ofLink() != null;
  }

  boolean isGauge() {
    return this == IN_FLIGHT_BYTES || this == ROUND_TRIP_SECONDS;
  }

  double of(TransportMetrics.Peer link) {
    return reading.ofLink() == null ? Double.NaN : reading.ofLink().applyAsDouble(link);
  }

  double of(TransportMetrics transport) {
    return reading.ofWhole() == null ? Double.NaN : reading.ofWhole().applyAsDouble(transport);
  }
}
