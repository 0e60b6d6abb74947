package io.holdfast.server;

import io.holdfast.server.metrics.ServerMetrics;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The text of /metrics. Its registry is built when the page is first asked for, because that would
 * be a tenth of a peer's start. The parts of the peer count from their start all the same. For any
 * thread that may block.
 */
final class MetricsPage implements AutoCloseable {
  private final Supplier<ServerMetrics> builder;
  private @Nullable ServerMetrics metrics;

  MetricsPage(Supplier<ServerMetrics> builder) {
    this.builder = builder;
  }

  synchronized String text(Predicate<String> mayRead) {
    if (metrics == null) {
      metrics = builder.get();
    }
    return metrics.scrape(mayRead);
  }

  @Override
  public synchronized void close() {
    if (metrics != null) {
      metrics.close();
    }
  }
}
