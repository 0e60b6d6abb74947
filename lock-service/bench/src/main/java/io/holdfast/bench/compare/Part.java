package io.holdfast.bench.compare;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The parts of a comparison, in the order in which they run. */
enum Part {
  COLD,
  COLD_ARRIVALS,
  LIGHT,
  COMMANDS,
  THROUGHPUT,
  ARRIVALS,
  CACHED,
  CLIENTS,
  LIBRARIES,
  PEERS,
  FAILOVER,
  RESTART,
  TIMEOUTS,
  DELAY,
  ZONES,
  HELD_LOCKS,
  BURST,
  AGEING,
  SCALE,
  LINKS;

  /**
   * These need a quiet machine, much memory, root or further programs, so {@code --full} leaves
   * them out.
   */
  static EnumSet<Part> onRequest() {
    return EnumSet.of(LIGHT, COMMANDS, LIBRARIES, BURST, AGEING, SCALE, LINKS);
  }

  static Part parse(String id) {
    return Arrays.stream(values())
        .filter(part -> part.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("'" + id + "' is none of " + ids()));
  }

  static String ids() {
    return Arrays.stream(values()).map(Part::id).collect(Collectors.joining(", "));
  }

  /** The systems of which {@code --systems} must name one for this part; empty if any will do. */
  List<String> onlyFor() {
    return switch (this) {
      case ZONES, BURST -> List.of("holdfast", "zookeeper", "etcd");
      case COMMANDS, LIBRARIES, AGEING, SCALE -> List.of("holdfast");
      case LINKS -> List.of("holdfast", "holdfast-secured", "etcd");
      case COLD,
          COLD_ARRIVALS,
          LIGHT,
          THROUGHPUT,
          ARRIVALS,
          CACHED,
          CLIENTS,
          PEERS,
          FAILOVER,
          RESTART,
          TIMEOUTS,
          DELAY,
          HELD_LOCKS ->
          List.of();
    };
  }

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
