package io.holdfast.bench.compare;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The parts of a comparison, in the order in which they run. */
enum Part {
  COLD,
  COLD_ARRIVALS,
  THROUGHPUT,
  ARRIVALS,
  CACHED,
  CLIENTS,
  PEERS,
  FAILOVER,
  RESTART,
  TIMEOUTS,
  DELAY,
  ZONES,
  HELD_LOCKS,
  BURST;

  static Part parse(String id) {
    return Arrays.stream(values())
        .filter(part -> part.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("'" + id + "' is none of " + ids()));
  }

  static String ids() {
    return Arrays.stream(values()).map(Part::id).collect(Collectors.joining(", "));
  }

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
