package io.holdfast.bench.compare;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the part {@code burst}. */
final class BurstOptions {
  private static final int HOSTS = 1_000;
  private static final int TLS_HOSTS = 300;
  private static final int TRIALS = Statistics.SAMPLES_MIN;

  /** Each host has several threads and open files in one process. */
  private static final int HOSTS_MAX = 9_999;

  @Option(
      names = "--bursts",
      paramLabel = "N",
      description = "Bursts of each kind, each on a new cluster (default: " + TRIALS + ").")
  private @Nullable Integer trials;

  @Option(
      names = "--burst-hosts",
      paramLabel = "N",
      description = {
        "New clients in a burst without TLS; 0 for no such burst (default: " + HOSTS + ").",
        "That part measures holdfast, zookeeper and etcd."
      })
  private @Nullable Integer hosts;

  @Option(
      names = "--burst-tls-hosts",
      paramLabel = "N",
      description = "The same with TLS (default: " + TLS_HOSTS + ").")
  private @Nullable Integer tlsHosts;

  boolean isGiven() {
    return trials != null || hosts != null || tlsHosts != null;
  }

  BurstPlan plan(OptionCheck check) {
    int plain = Objects.requireNonNullElse(hosts, HOSTS);
    int tls = Objects.requireNonNullElse(tlsHosts, TLS_HOSTS);
    int count = Objects.requireNonNullElse(trials, TRIALS);
    check.requireWithin(0, HOSTS_MAX, "--burst-hosts", List.of(plain));
    check.requireWithin(0, HOSTS_MAX, "--burst-tls-hosts", List.of(tls));
    check.requireAtLeast(0, "--bursts", count);
    return BurstPlan.of(plain, tls, count);
  }
}
