package io.holdfast.server.metrics;

import io.holdfast.service.metrics.JobTrouble;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.function.Predicate;

/**
 * The only metric that names locks. A job has a series of its own or is counted in the one without
 * a name, so the sum for a state is the same for every scraper.
 */
final class JobTroubleGauge {
  static final String NAME = ServerMetrics.PREFIX + "peer_jobs_in_trouble";
  static final String MEANING =
      "Jobs that are failing, late or overrunning, or have missed a period. Up to "
          + JobTrouble.NAMES_MAX
          + " for each state are named, if the scraper may read them; an empty lock counts the rest";

  private JobTroubleGauge() {}

  static GaugeSnapshot of(String peer, List<JobTrouble> troubles, Predicate<String> mayRead) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(NAME).help(MEANING);
    for (JobTrouble trouble : troubles) {
      Labels labels = Labels.of("peer", peer, "state", trouble.state().wireName());
      List<String> named = trouble.names().stream().filter(mayRead).toList();
      named.forEach(lock -> gauge.dataPoint(series(labels, lock, 1)));
      gauge.dataPoint(series(labels, "", trouble.count() - named.size()));
    }
    return gauge.build();
  }

  private static GaugeDataPointSnapshot series(Labels labels, String lock, int jobs) {
    return GaugeDataPointSnapshot.builder().labels(labels.add("lock", lock)).value(jobs).build();
  }
}
