package io.holdfast.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Event;
import io.holdfast.api.Holder;
import io.holdfast.api.JobOptions;
import io.holdfast.api.JobRow;
import io.holdfast.api.JobState;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.service.metrics.JobTrouble;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.metrics.PeerMetrics;
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.PeriodSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Periods through a follower of three peers, whose wall clock the test sets. */
class PeriodServiceTest {
  private static final long TODAY = 1_780_362_000_000L;
  private static final long DAY = 86_400_000;

  private final List<String> warnings = new ArrayList<>();
  private long wallMillis = TODAY;
  private final ServiceCluster cluster =
      new ServiceCluster(
          1,
          UnaryOperator.identity(),
          settings ->
              settings.withPeriods(
                  new PeriodSettings(() -> wallMillis, 1_000, (lock, skip) -> warnings.add(lock))));
  private ServiceCluster.Client client;
  private long session;
  private long requests;

  @BeforeEach
  void connect() {
    HoldsOfClientsTest.activate(cluster);
    client = cluster.client(cluster.follower());
    session = client.openSession("host-7", 60_000);
  }

  private Request ask(String lock, long period, long waitMillis) {
    return new Request.Acquire(
        session,
        0,
        RequestId.of(++requests),
        0,
        lock,
        "main",
        AcquireMode.exclusive(),
        waitMillis,
        0,
        null,
        null,
        false,
        List.of(),
        new PeriodRequest(period, null, period + DAY, 0, null, JobOptions.NONE));
  }

  private void succeed(Reply.Granted granted) {
    client.call(
        Reply.Released.class,
        new Request.Release(
            session,
            RequestId.of(++requests),
            0,
            granted.lock(),
            "main",
            granted.token(),
            0,
            RunOutcome.SUCCEEDED));
  }

  private void run(String lock, long period) {
    succeed(client.call(Reply.Granted.class, ask(lock, period, 0)));
  }

  @Test
  void aRunWithAStandbyTakesOneEntryForEachRequestAndOutlastsItsLeader() {
    long before = cluster.leader().node().status().commitIndex();
    Reply.Granted granted = client.call(Reply.Granted.class, ask("job", TODAY, 0));
    client.call(Reply.Queued.class, ask("job", TODAY, -1));
    succeed(granted);
    assertThat(client.awaitEvent(Event.WaitEnded.class).skip().reason())
        .isEqualTo(Skip.Reason.DONE);
    assertThat(cluster.leader().node().status().commitIndex() - before).isEqualTo(3);

    cluster.leader().crash();
    client = cluster.client(cluster.settledLeader());

    assertThat(client.call(Reply.Skipped.class, ask("job", TODAY, 0)).skip().reason())
        .isEqualTo(Skip.Reason.DONE);
  }

  @Test
  void theToleranceBoundsHowFarAheadAPeriodMayBeginButARetryKeepsItsAnswer() {
    assertThat(client.call(Reply.Failed.class, ask("job", TODAY + 1_001, 0)).message())
        .contains(
            "2026-06-02T01:00:01.001Z", "shows 2026-06-02T01:00:00Z", "period.ahead-max-millis");
    Request accepted = ask("job", TODAY + 1_000, 0);
    client.call(Reply.Granted.class, accepted);

    wallMillis -= DAY;

    assertThat(client.call(Reply.Granted.class, accepted).repeated()).isTrue();
  }

  @Test
  void aRetryThatOpensItsOwnSessionKeepsItsAnswerWhenTheClockStepsBack() {
    Request accepted = inItsOwnSession("0f8fad5b-d9cb-469f-a165-70867728950e", "job", TODAY);
    client.call(Reply.Granted.class, accepted);

    wallMillis -= DAY;

    assertThat(client.call(Reply.Granted.class, accepted).repeated()).isTrue();
    Request another = inItsOwnSession("7c9e6679-7425-40de-944b-e07fc1f90ae7", "job", TODAY);
    assertThat(client.call(Reply.Failed.class, another).field()).isEqualTo("period");
  }

  static Request inItsOwnSession(String key, String lock, long period) {
    return new Request.Acquire(
        0,
        60_000,
        RequestId.of(key),
        0,
        lock,
        "main",
        AcquireMode.exclusive(),
        0,
        0,
        null,
        null,
        false,
        List.of(),
        new PeriodRequest(period, null, period + DAY, 0, null, JobOptions.NONE));
  }

  @Test
  void theLeaderWarnsOfEachSupersededRequestAlsoInTheQueue() {
    Reply.Granted first = client.call(Reply.Granted.class, ask("job", TODAY - 2 * DAY, 0));
    client.call(Reply.Queued.class, ask("job", TODAY, -1));
    client.call(Reply.Queued.class, ask("job", TODAY - DAY, -1));
    succeed(first);
    client.call(Reply.Skipped.class, ask("job", TODAY - DAY, 0));

    assertThat(warnings).containsExactly("job", "job");
  }

  @Test
  void jobsAreListedInPagesAndEveryPeerCountsTheOverdueOnes() {
    run("jobs/a", TODAY - 2 * DAY);
    run("jobs/b", TODAY - DAY);
    run("other", TODAY);

    Reply.JobPage first =
        client.call(Reply.JobPage.class, new Request.ListJobs("jobs/", "", 1, false));
    Reply.JobPage last =
        client.call(Reply.JobPage.class, new Request.ListJobs("jobs/", "jobs/a", 1, false));

    assertThat(first.jobs()).extracting(JobRow::overdue).containsExactly(true);
    assertThat(last.jobs()).extracting(JobRow::overdue).containsExactly(false);
    assertThat(List.of(first.more(), last.more())).containsExactly(true, false);
    assertThat(
            cluster.world.runUntil(
                () ->
                    cluster.peers().stream()
                        .allMatch(
                            peer -> peer.service().metrics().gauge(PeerGauge.JOBS_OVERDUE) == 1),
                3_000))
        .isTrue();
  }

  @Test
  void everyPeerCountsTheTroubleOfSeveralSlicesAndNamesTheFirstJobs() {
    List<String> jobs =
        IntStream.rangeClosed(0, Batch.JOBS_SWEPT.defaultSize())
            .mapToObj("job-%04d"::formatted)
            .toList();
    run("healthy", TODAY);
    jobs.forEach(job -> run(job, TODAY - 2 * DAY));

    awaitTrouble(JobState.LATE, jobs);
    awaitTrouble(JobState.FAILING, List.of());
  }

  @Test
  void aMissedPeriodIsReportedForADayDespiteALaterSuccess() {
    run("job", TODAY - 2 * DAY);
    run("job", TODAY);
    wallMillis = TODAY + DAY - 1;
    awaitTrouble(JobState.MISSED, List.of("job"));

    wallMillis++;
    awaitTrouble(JobState.MISSED, List.of());
  }

  private void awaitTrouble(JobState state, List<String> jobs) {
    JobTrouble expected =
        new JobTrouble(state, jobs.size(), jobs.stream().limit(JobTrouble.NAMES_MAX).toList());
    for (var peer : cluster.peers()) {
      PeerMetrics metrics = peer.service().metrics();
      cluster.world.runUntil(() -> metrics.jobTrouble().contains(expected), 3_000);
      assertThat(metrics.jobTrouble()).contains(expected);
    }
  }

  @Test
  void aKeptLockShowsItsClientAndItsEndAfterTheSession() {
    Reply.Granted granted =
        client.call(Reply.Granted.class, ServiceCluster.acquire(session, 1, "x", 0));
    Request read = new Request.GetLock("x", false);
    String host = client.call(Reply.LockState.class, read).holders().get(0).client();
    client.call(
        Reply.Released.class,
        new Request.Release(session, RequestId.of(2), 0, "x", "main", granted.token(), 60_000));
    client.call(Reply.SessionClosed.class, new Request.CloseSession(session));
    cluster.world.runUntil(() -> false, 10_000);

    Holder kept = client.call(Reply.LockState.class, read).holders().get(0);

    assertThat(kept.client()).isEqualTo(host).isNotEmpty();
    assertThat(kept.keptMillisLeft()).isBetween(49_000L, 50_100L);
  }
}
