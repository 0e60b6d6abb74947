package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Zones;

/**
 * What a commit had to wait for during one turn with a delay between the members.
 *
 * @param delay that the proxy achieved on the links to the nearest majority
 */
record ZoneFloor(Zones.Delay delay, double fsyncMicros) {
  /** One round trip and one fsync. */
  double commitMillis() {
    return (2 * (double) delay.p50Micros() + fsyncMicros) / 1e3;
  }
}
