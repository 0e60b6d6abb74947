package io.holdfast.server.gateway.http;

import java.util.function.Predicate;

/** The source of /metrics. It is called on a thread that may block. */
@FunctionalInterface
public interface MetricsText {
  /**
   * Returns the metrics in the text format of Prometheus.
   *
   * @param mayRead whether the scraper may learn the name of this lock
   */
  String scrape(Predicate<String> mayRead);
}
