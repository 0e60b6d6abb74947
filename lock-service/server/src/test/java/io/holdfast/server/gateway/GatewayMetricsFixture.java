package io.holdfast.server.gateway;

import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.server.gateway.connection.Admission;
import io.holdfast.server.gateway.connection.GatewayMetrics;
import io.holdfast.server.gateway.connection.OpenConnections;

/** Counters of a gateway that was never opened. */
public final class GatewayMetricsFixture {
  private GatewayMetricsFixture() {}

  public static GatewayMetrics fresh() {
    GatewaySettings.Bounds bounds = new GatewayHarness.Settings().build().bounds();
    return new GatewayMetrics(new OpenConnections(bounds), new Admission(bounds));
  }
}
