package io.holdfast.server;

import io.holdfast.service.metrics.LimitRefusals;
import io.holdfast.service.metrics.LimitUse;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Logs refusals by a limit, and limits that are nearly reached, at a bounded rate for each limit.
 */
final class LimitWarnings {
  /** The threshold of the alert HoldfastLimitNearlyReached. */
  private static final int HIGH_PERCENT = 80;

  private static final long REFUSALS_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long USE_EVERY_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Consumer<String> log;
  private final Map<String, Long> quietUntilNanos = new HashMap<>();
  private final Map<String, Long> loggedRefusals = new HashMap<>();

  LimitWarnings(Consumer<String> log) {
    this.log = log;
  }

  void refused(LimitRefusals refusals, long nowNanos) {
    long more = refusals.count() - loggedRefusals.getOrDefault(refusals.limit(), 0L);
    if (more > 0 && isDue("refusals " + refusals.limit(), REFUSALS_EVERY_NANOS, nowNanos)) {
      loggedRefusals.put(refusals.limit(), refusals.count());
      log.accept(
          more
              + " request(s) refused with limit-exceeded ("
              + refusals.limit()
              + "), the last from client "
              + refusals.client()
              + ": "
              + refusals.message());
    }
  }

  void used(LimitUse limit, LimitUse share, long nowNanos) {
    warnIfHigh(limit, "the limit on " + limit.limit(), nowNanos);
    warnIfHigh(share, "its share of the limit on " + share.limit(), nowNanos);
  }

  private void warnIfHigh(LimitUse use, String what, long nowNanos) {
    if (use.percent() >= HIGH_PERCENT && isDue(what, USE_EVERY_NANOS, nowNanos)) {
      log.accept(
          use.user()
              + " uses "
              + use.percent()
              + "% of "
              + what
              + " ("
              + use.used()
              + " of "
              + use.allowed()
              + "); see docs/monitoring.md#holdfastlimitnearlyreached");
    }
  }

  private boolean isDue(String topic, long intervalNanos, long nowNanos) {
    if (nowNanos - quietUntilNanos.getOrDefault(topic, nowNanos) < 0) {
      return false;
    }
    quietUntilNanos.put(topic, nowNanos + intervalNanos);
    return true;
  }
}
