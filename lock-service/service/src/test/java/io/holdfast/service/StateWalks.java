package io.holdfast.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.CronCalendar;
import io.holdfast.api.JobFilter;
import io.holdfast.api.JobOptions;
import io.holdfast.api.LockOrder;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.Limit;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.service.backup.BackupsTest;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.settings.PeriodSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Makes a peer walk over its state in every way, while a client changes that state at random. */
final class StateWalks {
  private static final long TTL_MILLIS = 60_000;
  private static final int BATCH = 100;

  /** The steps of the longest turn during each walk, for a state of a given size. */
  public static final class Sliced implements IntFunction<Map<String, Long>> {
    @Override
    public Map<String, Long> apply(int size) {
      return new StateWalks(size).sliced();
    }
  }

  /** The same for the walks that stop at a fixed count of records. */
  public static final class Capped implements IntFunction<Map<String, Long>> {
    @Override
    public Map<String, Long> apply(int size) {
      return new StateWalks(size).capped();
    }
  }

  private final int size;
  private final ServiceCluster cluster =
      new ServiceCluster(
          1,
          1,
          node ->
              node.withSnapshots(
                  new SnapshotPolicy(Long.MAX_VALUE, Long.MAX_VALUE, 0, 64 << 10, 4)),
          settings ->
              settings
                  .withLimits(Map.of(Limit.SESSIONS, 1_000_000L))
                  .withPeriods(PeriodSettings.byClock(() -> JobCluster.MONDAY)));
  private final ServicePeer peer = cluster.leader();
  private final Random random = new Random(1);
  private final Map<String, Long> longestTurns = new LinkedHashMap<>();
  private final List<Long> sessions = new ArrayList<>();
  private ServiceCluster.Client client = cluster.client(peer);
  private long requests;

  private StateWalks(int size) {
    this.size = size;
    HoldsOfClientsTest.activate(cluster);
    ask(at -> new Request.OpenSession("n" + at, TTL_MILLIS, ""), Reply.SessionOpened.class)
        .forEach(opened -> sessions.add(opened.session()));
    ask(this::timedRun, Reply.Granted.class);
  }

  private Map<String, Long> capped() {
    ask(this::multiLock, Reply.Queued.class);
    list("jobs", new Request.ListJobs("", "", 100, false, new JobFilter(JobFilter.ALL, "", true)));
    for (LockOrder order : List.of(LockOrder.WAITING, LockOrder.HELD)) {
      list("locks by " + order, new Request.ListLocks("other/", order, "", 100, false));
    }
    walk("gauges", () -> changeFor(1_200));
    return longestTurns;
  }

  private Map<String, Long> sliced() {
    walk("sweeps of jobs and limits", () -> changeFor(size / 5 + 1_000));
    walk("digest", this::digest);
    walk("backup", this::backUp);
    walk("snapshot", this::snapshot);
    list("sessions", new Request.ListSessions(0, 100, false));
    list("locks", new Request.ListLocks("job/", "", 100, false));
    walk("restore", this::restart);
    walk("new leader", this::takeOver);
    walk("keep-alives", this::outliveTheFirstDeadlines);
    walk("multi-locks", () -> ask(this::multiLock, Reply.Queued.class));
    walk("mass expiry", () -> await(() -> peer.machine().capacity().counts().sessions() == 0));
    walk("retire jobs", () -> succeed(new Request.RetireJobs("job/", "", null)));
    return longestTurns;
  }

  private void walk(String name, Runnable action) {
    peer.longestTurnSteps = 0;
    action.run();
    longestTurns.put(name, peer.longestTurnSteps);
  }

  private void list(String what, Request request) {
    change();
    walk("list " + what, () -> succeed(request));
  }

  private void succeed(Request request) {
    assertThat(client.call(request)).isNotInstanceOf(Reply.Failed.class);
  }

  /** One request for each unit of the size. */
  private <R> List<R> ask(IntFunction<Request> request, Class<R> expected) {
    List<R> replies = new ArrayList<>();
    for (int first = 0; first < size; first += BATCH) {
      ServiceCluster.Client asker = cluster.client(peer);
      List<Long> ids =
          IntStream.range(first, first + BATCH).mapToObj(request).map(asker::send).toList();
      ids.forEach(id -> replies.add(expected.cast(asker.await(id))));
      asker.close();
    }
    return replies;
  }

  private Request timedRun(int at) {
    CronCalendar daily = CronCalendar.parse("0 3 * * *", JobCluster.ZONE);
    PeriodRequest period = new PeriodRequest(JobCluster.MONDAY, null, 0, 0, daily, JobOptions.NONE);
    return new Request.Acquire(
        sessions.get(at),
        0,
        RequestId.of(++requests),
        0,
        "job/" + at,
        "main",
        AcquireMode.exclusive(),
        0,
        JobCluster.HOUR,
        null,
        null,
        false,
        List.of(),
        period);
  }

  private Request multiLock(int at) {
    List<String> locks = List.of("job/" + (at + 1) % size, "other/" + at);
    return new Request.AcquireAll(
        sessions.get(at),
        RequestId.of(++requests),
        0,
        locks,
        "main",
        JobCluster.HOUR,
        0,
        null,
        null);
  }

  /** Takes a new lock between the others, in any session. */
  private void change() {
    String lock = "job/" + random.nextInt(size) + "/" + ++requests;
    succeed(ServiceCluster.acquire(sessions.get(random.nextInt(size)), requests, lock, 0));
  }

  private void changeFor(long millis) {
    for (long left = millis; left > 0; left -= 50) {
      change();
      cluster.world.runMillis(50);
    }
  }

  private void changeUntil(BooleanSupplier done) {
    for (int changes = 0; !done.getAsBoolean(); changes++) {
      assertThat(changes).isLessThan(size);
      change();
    }
  }

  private void await(BooleanSupplier done) {
    assertThat(cluster.world.runUntil(done, 2 * TTL_MILLIS)).isTrue();
  }

  /** The second request comes while the first digest is being computed. */
  private void digest() {
    String expected = peer.machine().stateDigest();
    List<StateDigest> digests = new ArrayList<>();
    peer.service().stateDigest(digests::add);
    change();
    peer.service().stateDigest(digests::add);
    changeUntil(() -> digests.size() == 2);
    assertThat(digests.get(0).digest()).isEqualTo(expected);
    assertThat(digests.get(1).appliedIndex()).isGreaterThan(digests.get(0).appliedIndex());
  }

  private void backUp() {
    BackupsTest.Sink sink = new BackupsTest.Sink();
    peer.service().backup("cluster", sink);
    changeUntil(() -> sink.ended);
  }

  private void snapshot() {
    peer.node().compactLog();
    changeUntil(() -> peer.core().snapshot().isPresent());
  }

  private void restart() {
    peer.crash();
    peer.start();
    client = cluster.client(peer);
    await(() -> peer.machine().capacity().counts().sessions() == size);
  }

  /** The keep-alive waits for the leader, and is served before its session is taken over. */
  private void takeOver() {
    succeed(new Request.KeepAlive(sessions.get(size - 1)));
    changeFor(1_000);
    assertThat(peer.service().metrics().gauge(PeerGauge.SESSIONS_WATCHED)).isEqualTo(size);
  }

  /**
   * A new leader gives all sessions nearly the same deadline, and a late turn finds them all due.
   */
  private void outliveTheFirstDeadlines() {
    cluster.world.runMillis(TTL_MILLIS / 2);
    ask(at -> new Request.KeepAlive(sessions.get(at)), Reply.KeptAlive.class);
    for (long left = TTL_MILLIS / 2; left > 0; left -= 20) {
      peer.pauseMillis(19);
      cluster.world.runMillis(20);
    }
  }
}
