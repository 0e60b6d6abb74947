package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ClientClosedException;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.InvalidRequestException;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.Lease;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.PeriodResult;
import io.holdfast.client.Session;
import io.holdfast.client.SessionLostException;
import io.holdfast.client.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A due job with a standby is run, and only work that may have begun costs an attempt. */
class StandbyTest {
  private static final String NAME = "jobs/report";
  private static final Instant DUE = Instant.parse("2027-01-04T03:00:00Z");
  private static final JobPeriod MINUTELY = JobPeriod.cron("* * * * *", ZoneOffset.UTC);
  private static final Duration WAIT = Duration.ofMinutes(2);

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast(DUE);
  private final List<String> warnings = new ArrayList<>();
  private final List<Lease> begun = new ArrayList<>();
  private final ClientListener listener =
      new ClientListener() {
        @Override
        public void standbyRetries(String lock, String why) {
          warnings.add(lock);
        }
      };
  private final HoldfastClient host = holdfast.newClient(options -> options.listener(listener));

  static IntStream seeds() {
    return IntStream.range(0, 24);
  }

  private static PeriodLock job(HoldfastClient client) {
    return client.lock(NAME).oncePer(MINUTELY);
  }

  private CompletableFuture<?> succeed(Lease lease) {
    begun.add(lease);
    return CompletableFuture.allOf();
  }

  private CompletableFuture<?> hangTheFirstTime(Lease lease) {
    begun.add(lease);
    return begun.size() == 1 ? new CompletableFuture<>() : CompletableFuture.allOf();
  }

  private CompletableFuture<PeriodResult> standBy() {
    return job(host).standBy().runAsync(WAIT, this::succeed);
  }

  private void disconnect(HoldfastClient client, SplittableRandom random) {
    if (random.nextBoolean()) {
      holdfast.freeze(client);
    } else {
      holdfast.cutOff(client);
    }
  }

  private static void assertFails(CompletableFuture<?> future, Class<? extends Exception> with) {
    assertThat(future)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(with);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void unheardGrantsCostNoAttemptAndALimitOfOneIsAtMostOnce(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int limit = 1 + seed % 3;
    boolean standsBy = seed % 2 == 0;
    List<HoldfastClient> hosts = new ArrayList<>();
    List<CompletableFuture<PeriodResult>> results = new ArrayList<>();
    for (int left = random.nextInt(3, 6); left > 0; left--) {
      HoldfastClient client = holdfast.newClient();
      PeriodLock job = job(client).maxAttempts(limit);
      hosts.add(client);
      results.add((standsBy ? job.standBy() : job).runAsync(WAIT, this::hangTheFirstTime));
      holdfast.advance(Duration.ofMillis(random.nextInt(20, 1_000)));
    }
    holdfast.advance(Duration.ofMillis(random.nextInt(4_000)));

    hosts.forEach(client -> disconnect(client, random));
    holdfast.advance(Duration.ofSeconds(standsBy ? random.nextInt(12, 40) : 12));
    hosts.forEach(holdfast::heal);
    holdfast.advance(Duration.ofSeconds(10));

    assertThat(begun).extracting(Lease::attempt).isEqualTo(limit == 1 ? List.of(1) : List.of(1, 2));
    assertThat(results.subList(1, results.size())).allSatisfy(it -> assertThat(it).isCompleted());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void itsOwnPeriodRunsAfterAnOutageThatEndsInTime(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    disconnect(host, random);
    CompletableFuture<PeriodResult> result = standBy();

    holdfast.advance(WAIT.minusMillis(random.nextInt(2_000, seed % 2 == 0 ? 8_000 : 100_000)));
    holdfast.heal(host);
    holdfast.advance(Duration.ofSeconds(7));

    assertThat(result).isCompletedWithValueMatching(it -> it.granted() && it.period().equals(DUE));
    assertThat(begun).hasSize(1);
    assertThat(warnings).containsExactly(NAME);
  }

  @Test
  void onlyAStandbyWaitsItsWholeTimeForAnAbsentService() {
    holdfast.cutOff(host);
    CompletableFuture<PeriodResult> plain = job(host).acquireAsync(WAIT);
    CompletableFuture<PeriodResult> standby = standBy();

    holdfast.advance(WAIT.minusMillis(1));
    assertFails(plain, UnavailableException.class);
    assertThat(standby).isNotDone();

    holdfast.advance(Duration.ofSeconds(1));
    assertFails(standby, UnavailableException.class);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aCancelledOrClosedStandbyEndsAtOnceAndAsksNoMore(int seed) throws Exception {
    holdfast.cutOff(host);
    CompletableFuture<PeriodResult> result = standBy();
    // Before, in and after the first pause.
    holdfast.advance(Duration.ofMillis(9_900 + 30L * seed));

    if (seed % 2 == 0) {
      result.cancel(false);
    } else {
      host.close();
      assertFails(result, ClientClosedException.class);
    }
    holdfast.heal(host);
    holdfast.advance(Duration.ofSeconds(3));

    assertThat(holdfast.newClient().reads().job(NAME)).isEmpty();
  }

  @Test
  void whatNoRetryCuresFailsAtOnce() throws Exception {
    JobPeriod ahead = MINUTELY.at(DUE.plus(Duration.ofDays(30)));
    assertFails(
        host.lock(NAME).oncePer(ahead).standBy().acquireAsync(WAIT), InvalidRequestException.class);

    Session own = host.newSession();
    holdfast.expire(own.id());
    assertFails(
        own.lock(NAME).oncePer(MINUTELY).standBy().acquireAsync(WAIT), SessionLostException.class);
    assertThat(warnings).isEmpty();
  }

  @Test
  void theAttemptAfterAFailureWaitsForTheRetryDelay() throws Exception {
    Lease first =
        job(holdfast.newClient()).retryDelay(Duration.ofSeconds(20)).acquire(WAIT).lease();
    CompletableFuture<PeriodResult> result = standBy();

    first.release();
    holdfast.advance(Duration.ofSeconds(19));
    assertThat(result).isNotDone();

    holdfast.advance(Duration.ofSeconds(2));
    assertThat(begun).extracting(Lease::attempt).containsExactly(2);
  }
}
