package io.holdfast.testing;

import static io.holdfast.client.PeriodResult.Status.DONE;
import static io.holdfast.client.PeriodResult.Status.GRANTED;
import static io.holdfast.client.PeriodResult.Status.RUNNING;
import static io.holdfast.client.PeriodResult.Status.SUPERSEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Force;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.InvalidRequestException;
import io.holdfast.client.JobInfo;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.JobRun;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.Page;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.PeriodResult;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.Test;

class PeriodLockTest {
  private static final String NAME = "jobs/report";
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final JobPeriod NIGHTLY = JobPeriod.every("1d", BERLIN).offset("3h");
  private static final Instant TONIGHT = Instant.parse("2026-06-02T01:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast(TONIGHT);
  private final HoldfastClient one = host("host-1");
  private final HoldfastClient two = host("host-2");
  private final List<Instant> ran = new ArrayList<>();

  private HoldfastClient host(String name) {
    return holdfast.newClient(options -> options.ownerName(name));
  }

  private static PeriodLock job(HoldfastClient host) {
    return host.lock(NAME).oncePer(NIGHTLY);
  }

  private PeriodResult start(HoldfastClient host, JobPeriod period) throws InterruptedException {
    return host.lock(NAME)
        .oncePer(period)
        .runIfFree(lease -> ran.add(lease.period().orElseThrow()));
  }

  private Lease begin(PeriodLock job) throws InterruptedException {
    return job.acquire(Duration.ZERO).lease();
  }

  private JobInfo record() throws InterruptedException {
    return two.reads().job(NAME).orElseThrow();
  }

  private static JobPeriod daysAgo(int days) {
    return NIGHTLY.at(TONIGHT.minus(DAY.multipliedBy(days)));
  }

  @Test
  void aStandbyWhoseRetryDelayTheNextPeriodEndsIsToldOfThatAttempt() throws Exception {
    PeriodLock yesterday = one.lock(NAME).oncePer(NIGHTLY.at(TONIGHT.minus(DAY)));
    yesterday.retryDelay(HOUR).acquire(HOUR).lease().release();
    var standby = yesterday.acquireAsync(DAY);
    holdfast.advance(Duration.ofSeconds(1));

    assertThat(job(two).acquire(HOUR).granted()).isTrue();

    assertThat(standby.get().run().orElseThrow().period()).contains(TONIGHT);
  }

  @Test
  void jobsAreListedByPrefixInPages() throws Exception {
    for (String name : List.of("jobs/c", "jobs/a", "jobs/b", "other/a")) {
      assertThat(one.lock(name).oncePer(NIGHTLY).run(HOUR, lease -> {}).granted()).isTrue();
    }

    Page<JobInfo> first = two.reads().jobs("jobs/", "", 2);
    Page<JobInfo> last = two.reads().jobs("jobs/", "jobs/b", 2);

    assertThat(first.rows()).extracting(JobInfo::name).containsExactly("jobs/a", "jobs/b");
    assertThat(first.more()).isTrue();
    assertThat(last.rows()).extracting(JobInfo::name).containsExactly("jobs/c");
    assertThat(last.more()).isFalse();
  }

  @Test
  void aLateStartIsToldWhoHasDoneItsPeriodAndTheNextOneRuns() throws Exception {
    start(one, NIGHTLY);
    one.close();
    holdfast.advance(Duration.ofHours(23));

    PeriodResult late = start(two, NIGHTLY);
    two.close();
    holdfast.advance(HOUR);
    start(host("host-3"), NIGHTLY);

    assertThat(late.status()).isEqualTo(DONE);
    assertThat(late.toString())
        .startsWith("period 2026-06-02T01:00:00Z of 'jobs/report' is done (attempt 1 of period")
        .contains("by host-1: succeeded at 2026-06-02T01:00:00");
    assertThat(ran).containsExactly(TONIGHT, TONIGHT.plus(DAY));
  }

  @Test
  void anEarlyStartIsForTheComingPeriod() throws Exception {
    start(one, daysAgo(1));

    start(one, NIGHTLY.at(TONIGHT.minusMillis(300)));

    assertThat(ran).containsExactly(TONIGHT.minus(DAY), TONIGHT);
  }

  @Test
  void aHostWhoseClockIsFarAheadIsRefusedAndStopsNobody() throws Exception {
    assertThatThrownBy(() -> start(one, daysAgo(-3_650)))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("begins at 2036-05-30T01:00:00Z")
        .hasMessageContaining("shows 2026-06-02T01:00:00");

    assertThat(start(two, NIGHTLY).status()).isEqualTo(GRANTED);
    assertThat(ran).containsExactly(TONIGHT);
  }

  @Test
  void theRecordShowsTheZoneAndWhenTheJobIsOverdue() throws Exception {
    start(one, NIGHTLY);
    one.close();

    assertThat(record().lastSuccess().orElseThrow().zone()).isEqualTo("Europe/Berlin");
    assertThat(record().overdueAt()).contains(TONIGHT.plus(DAY).plus(DAY));
    assertThat(record().overdue()).isFalse();
    assertThat(two.reads().job("jobs/rep")).isEmpty();
  }

  @Test
  void aMissedPeriodIsNotCaughtUpButMakesTheJobOverdue() throws Exception {
    start(one, daysAgo(2));
    assertThat(record().overdue()).isTrue();
    assertThat(record().lastSuccess().orElseThrow().period())
        .contains(TONIGHT.minus(DAY).minus(DAY));

    start(one, NIGHTLY);

    assertThat(ran).hasSize(2);
    assertThat(record().overdue()).isFalse();
  }

  @Test
  void aChangedScheduleIsComparedByItsInstants() throws Exception {
    start(one, NIGHTLY);
    holdfast.advance(HOUR);

    assertThat(start(two, JobPeriod.every("1h", BERLIN)).status()).isEqualTo(GRANTED);
    assertThat(start(two, JobPeriod.every("1w", BERLIN)).status()).isEqualTo(SUPERSEDED);
    assertThat(start(one, NIGHTLY).status()).isEqualTo(SUPERSEDED);
  }

  @Test
  void anEarlierPeriodThatNeverRanIsSupersededAndMovesNothingBack() throws Exception {
    start(one, NIGHTLY);

    PeriodResult backFill = start(two, daysAgo(1));

    assertThat(backFill.status()).isEqualTo(SUPERSEDED);
    assertThat(backFill.period()).isEqualTo(TONIGHT.minus(DAY));
    assertThat(backFill.run().orElseThrow().period()).contains(TONIGHT);
    assertThat(start(two, NIGHTLY).status()).isEqualTo(DONE);
  }

  @Test
  void aRunByHandExcludesTheJobAndLeavesItsRecordAlone() throws Exception {
    Lease byHand = one.lock(NAME).acquire();

    PeriodResult skipped = start(two, NIGHTLY);
    byHand.succeed();

    assertThat(skipped.status()).isEqualTo(RUNNING);
    assertThat(skipped.toString()).contains("a run without a period by host-1: running since");
    assertThat(two.reads().job(NAME)).isEmpty();
    assertThat(start(two, NIGHTLY).status()).isEqualTo(GRANTED);
  }

  @Test
  void aStandbyIsToldDoneAsSoonAsTheHolderSucceeds() throws Exception {
    Lease lease = begin(job(one));
    CompletableFuture<PeriodResult> standby = job(two).acquireAsync(HOUR);
    assertThat(record().waiting()).isOne();

    lease.succeed();

    assertThat(standby.getNow(null).status()).isEqualTo(DONE);
    assertThat(standby.getNow(null).run().orElseThrow().client()).isEqualTo("host-1");
  }

  @Test
  void aStandbyWhoseWaitEndsIsToldWhoIsRunning() throws Exception {
    begin(job(one));
    CompletableFuture<PeriodResult> standby = job(two).acquireAsync(Duration.ofSeconds(2));

    holdfast.advance(Duration.ofSeconds(3));

    assertThat(standby.getNow(null).status()).isEqualTo(RUNNING);
    assertThat(standby.getNow(null).run().orElseThrow().attempt()).isOne();
  }

  @Test
  void aStandbyTakesOverAfterAFailureAndAfterACrash() throws Exception {
    Lease first = begin(job(one));
    CompletableFuture<PeriodResult> second = job(two).acquireAsync(HOUR);
    CompletableFuture<PeriodResult> third = job(host("host-3")).acquireAsync(HOUR);

    first.close();
    assertThat(second.getNow(null).lease().attempt()).isEqualTo(2);
    holdfast.expire(second.getNow(null).lease().session());

    assertThat(third.getNow(null).lease().attempt()).isEqualTo(3);
  }

  @Test
  void workThatThrowsIsAFailureAndALimitOfOneMeansAtMostOnce() throws Exception {
    assertThatThrownBy(
            () ->
                job(one)
                    .maxAttempts(1)
                    .runIfFree(
                        lease -> {
                          throw new IllegalStateException("no data");
                        }))
        .hasMessage("no data");

    PeriodResult again = job(two).maxAttempts(1).acquire(HOUR);

    assertThat(again.status()).isEqualTo(DONE);
    assertThat(again.run().orElseThrow().outcome()).isEqualTo(JobRun.Outcome.FAILED);
  }

  @Test
  void aPeriodThatIsGivenBackHasNotUsedAnAttempt() throws Exception {
    job(one).maxAttempts(1).runIfFree(Lease::giveBack);

    assertThat(begin(job(two).maxAttempts(1)).attempt()).isOne();
  }

  @Test
  void aGrantThatItsCallerNeverSawIsGivenBack() throws Exception {
    Lease byHand = one.lock(NAME).acquire();
    CompletableFuture<PeriodResult> withdrawn = job(two).maxAttempts(1).acquireAsync(HOUR);
    holdfast.cutOff(two);
    withdrawn.cancel(false);
    byHand.release();

    holdfast.heal(two);
    holdfast.advance(Duration.ofSeconds(3));

    assertThat(record().lastAttempt().outcome()).isEqualTo(JobRun.Outcome.GIVEN_BACK);
  }

  @Test
  void aSuccessThatOutlastsItsSessionIsReportedAndTheNextAttemptKnows() throws Exception {
    Lease lease = begin(job(one));
    holdfast.freeze(one);
    CompletableFuture<Void> recorded = lease.succeedAsync();

    holdfast.advance(Duration.ofSeconds(15));

    assertThatThrownBy(() -> recorded.getNow(null))
        .hasCauseInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("may be unrecorded");
    assertThat(record().lastAttempt().outcome()).isEqualTo(JobRun.Outcome.LOST);
    assertThat(begin(job(two)).attempt()).isEqualTo(2);
  }

  @Test
  void aLeaseThatIsLostOrReleasedRecordsNoSuccessAndSaysSo() throws Exception {
    Lease lost = begin(job(one));
    two.forceRelease(NAME, Force.ALL.now());
    Lease released = begin(job(one));
    released.release();

    for (Lease lease : List.of(lost, released)) {
      assertThatThrownBy(lease::succeed)
          .isInstanceOf(LeaseLostException.class)
          .hasMessageContaining("not recorded");
    }
    assertThat(record().lastSuccess()).isEmpty();
  }

  @Test
  void aSuccessOfASharedHoldIsRecordedByItsLastRelease() throws Exception {
    Lease lease = begin(job(one));
    Lease share = lease.share();

    assertThatThrownBy(lease::succeed).isInstanceOf(OutcomeUnknownException.class);
    share.close();

    assertThat(record().lastSuccess()).isPresent();
  }

  @Test
  void aRunThatOutlastsItsPeriodOverlapsWithNoOther() throws Exception {
    Lease yesterday = begin(one.lock(NAME).oncePer(daysAgo(1)));
    assertThat(start(two, NIGHTLY).status()).isEqualTo(RUNNING);
    CompletableFuture<PeriodResult> tonight = job(two).acquireAsync(HOUR);

    yesterday.succeed();

    assertThat(record().lastSuccess().orElseThrow().period()).contains(TONIGHT.minus(DAY));
    assertThat(tonight.getNow(null).lease().period()).contains(TONIGHT);
  }

  @Test
  void asynchronousWorkSucceedsWithItsFuture() throws Exception {
    CompletableFuture<Void> failing = new CompletableFuture<>();
    CompletableFuture<Void> work = new CompletableFuture<>();
    CompletableFuture<PeriodResult> first = job(one).runAsync(HOUR, lease -> failing);
    CompletableFuture<PeriodResult> second = job(two).runAsync(HOUR, lease -> work);
    CompletableFuture<PeriodResult> third = job(one).runAsync(HOUR, lease -> failing);

    failing.completeExceptionally(new IllegalStateException("no data"));
    assertThat(record().lastAttempt().outcome()).isEqualTo(JobRun.Outcome.RUNNING);
    work.complete(null);

    assertThat(first).isCompletedExceptionally();
    assertThat(second.getNow(null).granted()).isTrue();
    assertThat(third.getNow(null).status()).isEqualTo(DONE);
  }

  @Test
  void futuresInTheValueOfAsynchronousWorkDecideItsOutcome() throws Exception {
    CompletableFuture<Void> failing = new CompletableFuture<>();
    CompletableFuture<Void> inner = new CompletableFuture<>();
    CompletableFuture<PeriodResult> first =
        job(one).runAsync(HOUR, lease -> CompletableFuture.completedFuture(List.of(failing)));
    CompletableFuture<PeriodResult> second =
        job(two).runAsync(HOUR, lease -> CompletableFuture.<Object>completedFuture(inner));
    assertThat(first).isNotDone();

    failing.completeExceptionally(new IllegalStateException("no data"));
    assertThat(first).isCompletedExceptionally();
    assertThat(record().lastAttempt().outcome()).isEqualTo(JobRun.Outcome.RUNNING);
    inner.complete(null);

    assertThat(second.getNow(null).granted()).isTrue();
    assertThat(record().lastAttempt().outcome()).isEqualTo(JobRun.Outcome.SUCCEEDED);
  }

  @Test
  void asynchronousWorkThatEndsWithAPublisherRecordsNoSuccess() throws Exception {
    Flow.Publisher<String> lazy = subscriber -> {};

    CompletableFuture<PeriodResult> run =
        job(one).runAsync(HOUR, lease -> CompletableFuture.completedFuture(lazy));

    assertThatThrownBy(() -> run.getNow(null)).hasMessageContaining("cannot cover");
    assertThat(record().lastAttempt().outcome()).isEqualTo(JobRun.Outcome.FAILED);
  }

  @Test
  void aTryBehindACachedHoldIsAnsweredAfterTheRecall() throws Exception {
    Lease cached = one.lock(NAME).cached().acquire();
    CompletableFuture<PeriodResult> tried = job(two).acquireAsync(Duration.ZERO);
    holdfast.advance(Duration.ofSeconds(1));
    assertThat(tried.getNow(null).run().orElseThrow().client()).isEqualTo("host-1");

    cached.release();

    assertThat(start(two, NIGHTLY).status()).isEqualTo(GRANTED);
  }

  @Test
  void forgetIsRefusedAndAResetReopensThePeriod() throws Exception {
    start(one, JobPeriod.beginningAt(TONIGHT).next(TONIGHT.plus(HOUR)));
    assertThat(record().overdueAt()).contains(TONIGHT.plus(HOUR).plus(HOUR));
    assertThatThrownBy(() -> two.forget(NAME)).hasMessageContaining("reset the job first");

    assertThat(two.resetJob(NAME)).isTrue();

    assertThat(two.resetJob(NAME)).isFalse();
    assertThat(start(two, NIGHTLY).status()).isEqualTo(GRANTED);
  }

  @Test
  void whatCannotWorkIsRefusedBeforeAnyRequest() {
    assertThatThrownBy(() -> one.lock(NAME).shared().oncePer(NIGHTLY))
        .hasMessageContaining("exclusive");
    assertThatThrownBy(() -> one.lock(NAME).keepFor(HOUR).oncePer(NIGHTLY))
        .hasMessageContaining("keepFor");
    assertThatThrownBy(() -> JobPeriod.every("often", BERLIN)).hasMessageContaining("'often'");
    assertThatThrownBy(() -> NIGHTLY.offset("1d")).hasMessageContaining("shorter than the period");
  }
}
