package io.holdfast.bench.compare;

import io.holdfast.cli.text.InUnits;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the part {@code zones}. */
final class ZoneOptions {
  private static final int DELAY_MILLIS_MAX = 1_000;

  @Option(
      names = "--peers",
      paramLabel = "N",
      split = ",",
      description = {
        "Sizes of the clusters in the part 'zones', from 3 to 9 (default: 3,5).",
        "That part measures holdfast, zookeeper and etcd."
      })
  private @Nullable List<Integer> peers;

  @Option(
      names = "--delays",
      converter = InUnits.Millis.class,
      paramLabel = "MILLIS",
      split = ",",
      description = {
        "Delays each way in the part 'zones', from 0 to 1000 ms (default: 1,10).",
        "The shortest and the longest also make the uneven case."
      })
  private @Nullable List<Double> delays;

  boolean isGiven() {
    return peers != null || delays != null;
  }

  ZonePlan plan(List<Load> arrivals, List<Load> pairs, OptionCheck check) {
    List<Integer> sizes = Objects.requireNonNullElse(peers, List.of(3, 5));
    List<Double> millis = Objects.requireNonNullElse(delays, List.of(1.0, 10.0));
    check.requireWithin(ZonePlan.PEERS_MIN, ZonePlan.PEERS_MAX, "--peers", sizes);
    check.requireWithin(0, DELAY_MILLIS_MAX, "--delays", millis);
    return new ZonePlan(
        sizes, millis.stream().map(it -> Math.round(it * 1_000)).toList(), arrivals, pairs);
  }
}
