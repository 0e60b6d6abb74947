package io.holdfast.dist;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.Lease;
import io.holdfast.fixtures.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The part of {@link MonitoringTest} in which daily jobs, last due an hour ago, get into trouble.
 */
final class JobAlerts {
  /** The cluster's {@code limit.locks}. */
  static final int LOCKS_MAX = 100;

  private static final Duration DAY = Duration.ofDays(1);

  private final Instant today = Instant.now().truncatedTo(ChronoUnit.SECONDS).minusSeconds(3_600);
  private final LocalCluster cluster;
  private final HoldfastClient client;
  private final Prometheus prometheus;
  private final QuickAlerts alerts;

  JobAlerts(
      LocalCluster cluster, HoldfastClient client, Prometheus prometheus, QuickAlerts alerts) {
    this.cluster = cluster;
    this.client = client;
    this.prometheus = prometheus;
    this.alerts = alerts;
  }

  void fireAndClear() throws Exception {
    start("healthy", 0).succeed();
    start("failing", 0).release();
    start("skipped", 2).succeed();
    Lease slow = start("slow", 1);
    alerts.fires("JobFailing", "lock='failing'");
    alerts.fires("JobLate", "lock='skipped'");
    alerts.fires("JobOverdue");
    alerts.fires("JobOverrunning", "lock='slow'");

    Lease retry = start("failing", 0);
    alerts.fires("JobLate", "lock='failing'");

    slow.succeed();
    start("slow", 0).succeed();
    retry.succeed();
    start("skipped", 0).succeed();
    alerts.clears("JobFailing", "JobLate", "JobOverdue", "JobOverrunning");

    capacityWarnsBeforeAJobIsRefused();
    missedPeriodOutlastsTheSuccessAndTheLeader();
    assertThat(prometheus.query("count_over_time(ALERTS{lock='healthy'}[1h])")).isEmpty();
  }

  private void capacityWarnsBeforeAJobIsRefused() throws Exception {
    alerts.awaitSilence("JobCapacity");
    for (int job = 0; job < LOCKS_MAX * 3 / 4; job++) {
      start("customer/" + job, 0).succeed();
    }
    alerts.fires("JobCapacity");
    Path log = cluster.plan().peer(1).logFile();
    await("the warning").until(() -> Files.readString(log).contains("% of their capacity"));
    MonitoringTest.call(
        cluster.plan(), "/v1/retire-jobs", HttpApi.object().put("prefix", "customer/"));
    alerts.clears("JobCapacity");
  }

  private void missedPeriodOutlastsTheSuccessAndTheLeader() throws Exception {
    alerts.fires("JobMissed", "lock='skipped'");
    int leader = leaderOtherThan(0);
    cluster.peer(leader).orElseThrow().kill();
    leaderOtherThan(leader);
    alerts.fires("PeerDown"); // So the rules have been evaluated without the old leader's metrics.
    alerts.fires("JobMissed", "lock='skipped'");
    alerts.fires("PeerMissing", "voter='peer-" + leader + "'");
    cluster.start(leader).awaitReady(Waits.TIMEOUT);
    alerts.clears("PeerDown", "PeerMissing");
    alerts.fires("JobMissed", "lock='skipped'");
    MonitoringTest.call(cluster.plan(), "/v1/jobs/skipped/repair", HttpApi.object());
    alerts.clears("JobMissed");
  }

  private int leaderOtherThan(int id) {
    String query = "holdfast_peer_leader{peer!='peer-" + id + "'} == 1";
    String peer =
        await(query)
            .until(() -> prometheus.query(query), leaders -> leaders.size() == 1)
            .at("/0/metric/peer")
            .asText();
    return Integer.parseInt(peer.substring("peer-".length()));
  }

  private Lease start(String job, int daysAgo) throws InterruptedException {
    Instant due = today.minus(DAY.multipliedBy(daysAgo));
    JobPeriod period = JobPeriod.beginningAt(due).next(due.plus(DAY));
    return client.lock(job).oncePer(period).acquire(Waits.TIMEOUT).lease();
  }
}
