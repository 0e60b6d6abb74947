package io.holdfast.service;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.CronCalendar;
import io.holdfast.api.JobFilter;
import io.holdfast.api.JobOptions;
import io.holdfast.api.JobStatus;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.service.settings.PeriodSettings;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;

/** Three peers whose wall clock the test sets, and a client of a follower that runs jobs. */
final class JobCluster {
  static final long MINUTE = 60_000;
  static final long HOUR = 60 * MINUTE;
  static final long DAY = 24 * HOUR;
  static final ZoneId ZONE = ZoneId.of("Europe/Berlin");

  /** Monday, 2 March 2026 at 03:00 in the zone. */
  static final long MONDAY = Instant.parse("2026-03-02T02:00:00Z").toEpochMilli();

  long now = MONDAY;
  final ServiceCluster cluster;
  final ServiceCluster.Client client;
  final long session;
  private long requests;

  JobCluster() {
    this(List.of());
  }

  /**
   * @param stored the commands of the log from which the peers start; empty for new peers
   */
  JobCluster(List<byte[]> stored) {
    cluster =
        new ServiceCluster(
            1, node -> node, settings -> settings.withPeriods(PeriodSettings.byClock(() -> now)));
    if (!stored.isEmpty()) {
      cluster.restartFrom(stored);
    }
    HoldsOfClientsTest.activate(cluster);
    client = cluster.client(cluster.follower());
    session = client.openSession("host", HOUR);
  }

  PeriodRequest cron(String expression) {
    return new PeriodRequest(
        now, null, 0, 0, CronCalendar.parse(expression, ZONE), JobOptions.NONE.confirmingStart());
  }

  Request acquire(String lock, PeriodRequest period) {
    return new Request.Acquire(
        session,
        0,
        RequestId.of(++requests),
        0,
        lock,
        "main",
        AcquireMode.exclusive(),
        -1,
        0,
        null,
        null,
        false,
        List.of(),
        period);
  }

  Reply.Granted begin(String lock, PeriodRequest period) {
    return client.call(Reply.Granted.class, acquire(lock, period));
  }

  void end(Reply.Granted run, int exitCode) {
    client.call(
        Reply.Released.class,
        new Request.Release(
            session,
            RequestId.of(++requests),
            0,
            run.lock(),
            "main",
            run.token(),
            0,
            exitCode == 0 ? RunOutcome.SUCCEEDED : RunOutcome.FAILED,
            exitCode));
  }

  Reply.JobPage list(String after, int max, JobFilter filter) {
    return client.call(Reply.JobPage.class, new Request.ListJobs("", after, max, false, filter));
  }

  /** Of the first job. */
  JobStatus status() {
    return Objects.requireNonNull(
        list("", 1, new JobFilter(JobFilter.ALL, "", false)).jobs().get(0).status());
  }
}
