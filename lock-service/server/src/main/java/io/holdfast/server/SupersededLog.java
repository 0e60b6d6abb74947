package io.holdfast.server;

import io.holdfast.api.Run;
import io.holdfast.api.Skip;
import io.holdfast.server.log.RepeatedEvent;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of acquires whose period was superseded, once in ten seconds. */
final class SupersededLog {
  private static final Logger LOG = LoggerFactory.getLogger(SupersededLog.class);

  private final RepeatedEvent repeated = new RepeatedEvent();

  void superseded(String lock, Skip skip) {
    Run later = skip.run();
    repeated.happened(
        more ->
            LOG.atWarn()
                .addKeyValue("lock", lock)
                .addKeyValue("period", Instant.ofEpochMilli(skip.periodMillis()))
                .addKeyValue(
                    "laterPeriod", later == null ? "" : Instant.ofEpochMilli(later.periodMillis()))
                .addKeyValue("moreLikeIt", more)
                .log("a period was superseded: its job started very late, or a clock is wrong"));
  }
}
