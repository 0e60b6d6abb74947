package io.holdfast.bench.compare;

import java.util.List;
import java.util.stream.Stream;

/**
 * What the part {@code burst} measures.
 *
 * @param trials of each load on each system
 */
record BurstPlan(List<Fleet> fleets, int trials) {
  /** The hosts that start at one instant. */
  record Fleet(int hosts, boolean tls) {
    String title() {
      return ReportTable.whole(hosts) + " hosts" + (tls ? ", TLS" : "");
    }
  }

  /** A count of 0 leaves its fleet out. */
  static BurstPlan of(int hosts, int tlsHosts, int trials) {
    Stream<Fleet> fleets = Stream.of(new Fleet(hosts, false), new Fleet(tlsHosts, true));
    return new BurstPlan(fleets.filter(it -> it.hosts() > 0).toList(), trials);
  }
}
