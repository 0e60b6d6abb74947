package io.holdfast.server.gateway.connection;

import io.holdfast.server.security.CertificateExpiry;
import io.holdfast.service.metrics.LimitUse;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counters of one gateway. Any thread. */
public final class GatewayMetrics {
  private final Map<GatewayCounter, LongAdder> counters = new EnumMap<>(GatewayCounter.class);
  private final OpenConnections connections;
  private final Admission admission;
  private volatile int connectionsWaiting;
  private volatile long certificateExpirySeconds = CertificateExpiry.NONE;

  public GatewayMetrics(OpenConnections connections, Admission admission) {
    this.connections = connections;
    this.admission = admission;
    for (GatewayCounter counter : GatewayCounter.values()) {
      counters.put(counter, new LongAdder());
    }
  }

  public long count(GatewayCounter counter) {
    return adder(counter).sum();
  }

  /** Client connections open now. */
  public int connections() {
    return connections.count();
  }

  /** How full {@code limit.connections} is. */
  public LimitUse connectionsInUse() {
    return connections.inUse();
  }

  /** How full the fullest share of that limit is. */
  public LimitUse largestShareOfConnections() {
    return connections.largestShare();
  }

  /** New connections that wait for admission. */
  public int connectionsWaiting() {
    return connectionsWaiting;
  }

  void setConnectionsWaiting(int count) {
    connectionsWaiting = count;
  }

  int openings() {
    return admission.openings();
  }

  int hellosOwed(String address) {
    return admission.hellosOwed(address);
  }

  /** Requests accepted and not yet answered. */
  public int requestsInFlight() {
    return admission.requestsInFlight();
  }

  /** When the certificate chain in use expires; see {@link CertificateExpiry}. */
  public long certificateExpirySeconds() {
    return certificateExpirySeconds;
  }

  public void setCertificateExpirySeconds(long seconds) {
    certificateExpirySeconds = seconds;
  }

  public void add(GatewayCounter counter) {
    adder(counter).increment();
  }

  public void add(GatewayCounter counter, long amount) {
    adder(counter).add(amount);
  }

  private LongAdder adder(GatewayCounter counter) {
    LongAdder adder = counters.get(counter);
    if (adder == null) {
      throw new IllegalStateException("every counter has an adder");
    }
    return adder;
  }
}
