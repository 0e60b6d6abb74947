package io.holdfast.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Attempt;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Grant;
import io.holdfast.api.Holder;
import io.holdfast.api.JobRecord;
import io.holdfast.api.JobRow;
import io.holdfast.api.JobScan;
import io.holdfast.api.JobState;
import io.holdfast.api.JobStatus;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.LockMode;
import io.holdfast.api.LockRow;
import io.holdfast.api.LostHold;
import io.holdfast.api.MemberRole;
import io.holdfast.api.MemberRow;
import io.holdfast.api.PeerBuild;
import io.holdfast.api.PeerRole;
import io.holdfast.api.PeerRow;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.ServerLimits;
import io.holdfast.api.SessionRow;
import io.holdfast.api.Skip;
import io.holdfast.api.Waiter;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.raft.driver.InitOutcome;
import io.holdfast.service.PeerPort;
import io.holdfast.service.StateDigest;
import io.holdfast.service.admission.PeerState;
import io.holdfast.service.backup.BackupSink;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.events.PastEvent;
import io.holdfast.service.events.PastEvents;
import io.holdfast.service.history.HistoryPage;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.Missing;
import io.holdfast.service.metrics.Minute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A peer that answers from a script, on a thread of its own, one turn for each batch it is handed.
 * What it is asked can be taken from it.
 */
public final class FakePeer implements PeerPort, AutoCloseable {
  private static final long PERIOD = 1_800_000_000_000L;
  private static final Run RUN =
      new Run(PERIOD, "UTC", 1, 7, "host-7", "main", PERIOD, PERIOD + 900, RunOutcome.SUCCEEDED);
  private static final JobRecord JOB = new JobRecord(RUN, RUN, PERIOD + 7_200_000);
  private static final Attempt ATTEMPT = new Attempt(PERIOD, 2, true);
  private static final JobStatus STATUS =
      new JobStatus(
          JobState.LATE,
          "@daily",
          PERIOD,
          PERIOD,
          PERIOD,
          List.of(
              new JobStatus.Period(
                  new PeriodEntry(PERIOD, PERIOD + 1, PeriodOutcome.FAILED, 1, 1, 1), 1)));
  public static final Skip SKIP = new Skip(Skip.Reason.DONE, PERIOD, RUN);

  public static final LeaderHint LEADER = new LeaderHint("peer-1", "127.0.0.1:7070");
  public static final Holder HOLDER =
      new Holder(
          7,
          "main",
          new FencingToken(3),
          AcquireMode.semaphore(5, 2),
          60,
          true,
          250,
          "job",
          true,
          900,
          true);

  private static final Waiter WAITER =
      new Waiter(8, "main", AcquireMode.semaphore(5, 2), 61, 700, "job");
  private static final SessionRow SESSION =
      new SessionRow(7, 10_000, "job", "billing", 1, 1, 250, true);

  /** One request as it arrived. */
  public record Asked(ClientChannel channel, String principal, long id, Request request) {}

  private final ExecutorService loop =
      Executors.newSingleThreadExecutor(task -> new Thread(task, "fake-peer"));
  private final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
  private final BlockingQueue<ClientChannel> closed = new LinkedBlockingQueue<>();
  private final BlockingQueue<ClientChannel> resumed = new LinkedBlockingQueue<>();
  private volatile Function<Request, @Nullable Reply> script = FakePeer::fullReply;
  private volatile boolean accepting = true;
  private volatile Consumer<BackupSink> backup =
      sink -> sink.failed(Reply.Failed.of(ErrorCode.UNAVAILABLE, "no backup in this test"));
  final Semaphore backupsResumed = new Semaphore(0);
  private volatile PeerState health = new PeerState(true, true, "leader");
  private volatile Optional<String> rolloutObstacle = Optional.empty();

  /** Sets what to answer; null leaves the request without an answer. */
  public void answer(Function<Request, @Nullable Reply> with) {
    script = with;
  }

  /** Sets how backups are made, on the peer's thread. */
  void backup(Consumer<BackupSink> with) {
    backup = with;
  }

  void accept(boolean value) {
    accepting = value;
  }

  void holdRollout(String why) {
    rolloutObstacle = Optional.of(why);
  }

  @Override
  public Optional<String> rolloutObstacle() {
    return rolloutObstacle;
  }

  public void health(PeerState value) {
    health = value;
  }

  /** The next request that is not a hello. */
  public Asked takeAsked() throws InterruptedException {
    Asked next;
    do {
      next = asked.poll(30, TimeUnit.SECONDS);
      assertThat(next).as("a request reached the peer").isNotNull();
    } while (next.request() instanceof Request.Hello);
    return next;
  }

  /** Requests that came and were not taken yet. */
  public int askedCount() {
    return asked.size();
  }

  ClientChannel takeClosed() throws InterruptedException {
    ClientChannel channel = closed.poll(30, TimeUnit.SECONDS);
    assertThat(channel).as("a client was closed").isNotNull();
    return channel;
  }

  ClientChannel takeResumed() throws InterruptedException {
    ClientChannel channel = resumed.poll(30, TimeUnit.SECONDS);
    assertThat(channel).as("a client is ready again").isNotNull();
    return channel;
  }

  /** Whether nothing but greetings came since the last look. */
  boolean wasAskedNothing() {
    List<Asked> seen = new ArrayList<>();
    asked.drainTo(seen);
    return seen.stream().allMatch(one -> one.request() instanceof Request.Hello);
  }

  /** Sends events in one turn. */
  public void push(ClientChannel channel, Event... events) {
    loop.execute(
        () -> {
          for (Event event : events) {
            channel.event(event);
          }
          channel.flush();
        });
  }

  public void reply(Asked to, Reply reply) {
    loop.execute(
        () -> {
          to.channel().reply(to.id(), reply);
          to.channel().flush();
        });
  }

  @Override
  public boolean submit(ClientChannel client, String principal, List<RequestMessage> requests) {
    if (!accepting) {
      return false;
    }
    loop.execute(() -> turn(client, principal, requests));
    return true;
  }

  private void turn(ClientChannel client, String principal, List<RequestMessage> requests) {
    for (RequestMessage message : requests) {
      Reply reply = script.apply(message.request());
      if (reply != null) {
        client.reply(message.id(), reply, 41);
      }
      asked.add(new Asked(client, principal, message.id(), message.request()));
    }
    client.flush();
  }

  @Override
  public void opened(ClientChannel client) {}

  @Override
  public void closed(ClientChannel client) {
    closed.add(client);
  }

  @Override
  public void resumed(ClientChannel client) {
    resumed.add(client);
  }

  @Override
  public boolean stateDigest(Consumer<StateDigest> taker) {
    taker.accept(new StateDigest("peer-1", 41, "00ff"));
    return true;
  }

  @Override
  public boolean backup(BackupSink sink) {
    if (!accepting) {
      return false;
    }
    loop.execute(() -> backup.accept(sink));
    return true;
  }

  @Override
  public boolean initialize(Consumer<InitOutcome> taker) {
    taker.accept(new InitOutcome.Initialized(41));
    return true;
  }

  @Override
  public void backupResumed() {
    backupsResumed.release();
  }

  volatile Optional<String> clusterIdentity = Optional.empty();

  @Override
  public Optional<String> clusterIdentity() {
    return clusterIdentity;
  }

  @Override
  public List<String> clientAddresses() {
    return List.of("127.0.0.1:7071", "unknown\r\nx: y:1");
  }

  @Override
  public LimitsInForce limits() {
    return LimitsInForce.DEFAULTS.with(Limit.TTL_CEILING_MILLIS, 60_000);
  }

  @Override
  public List<Minute> recentMinutes() {
    return List.of(new Minute(7, 2, 1, 800, 4_000), new Minute(0, 0, 0, -1, -1));
  }

  @Override
  public boolean pastEvents(String lock, long before, Consumer<PastEvents> taker) {
    Event.LockChanged event =
        new Event.LockChanged(
            1,
            9,
            Event.Change.EXPIRED,
            lock,
            3,
            "jo",
            5,
            null,
            true,
            2_000,
            "web-1",
            Event.Cause.MAX_HOLD);
    taker.accept(new PastEvents(List.of(new PastEvent(event, 40)), true, 4, 1_000));
    return true;
  }

  @Override
  public boolean history(HistoryQuery query, Consumer<HistoryPage> taker) {
    HoldRow.Position position = new HoldRow.Position(9, 0);
    HoldRow hold =
        new HoldRow(
            5,
            3,
            "jo",
            "web-1",
            LockMode.SHARED,
            true,
            true,
            new HoldRow.Start(4, 1_000, 20),
            new HoldRow.End(position, 2_000, HoldRow.Cause.MAX_HOLD));
    taker.accept(
        new HistoryPage(
            9,
            List.of(hold),
            position,
            List.of(new Missing(Missing.Reason.NOT_RECORDED, 100, 200))));
    return true;
  }

  @Override
  public PeerState state() {
    return health;
  }

  @Override
  public void close() {
    loop.shutdownNow();
  }

  /** A reply to each request in which every field has a value. */
  public static Reply fullReply(Request request) {
    return switch (request.op()) {
      case HELLO ->
          new Reply.Welcome(
              "peer-1", LEADER, new ServerLimits(1_000, 86_400_000, 64, 1024), 0, null, 0);
      case OPEN_SESSION ->
          new Reply.SessionOpened(7, ((Request.OpenSession) request).ttlMillis(), true);
      case KEEP_ALIVE ->
          new Reply.KeptAlive(
              ((Request.KeepAlive) request).session(),
              10_000,
              41,
              List.of(new LostHold("a", 3, Event.Revocation.FORCED)),
              1);
      case CLOSE_SESSION ->
          new Reply.SessionClosed(((Request.CloseSession) request).session(), 10_000L);
      case ATTACH -> new Reply.Attached(((Request.Attach) request).session(), null);
      case ACQUIRE ->
          new Reply.Granted(
              ((Request.Acquire) request).lock(), 3, 7, 42, true, true, false, ATTEMPT);
      case ACQUIRE_ALL -> new Reply.GrantedAll(List.of(new Grant("a", 3)), 7, 42, true, true);
      case RELEASE -> new Reply.Released(((Request.Release) request).lock(), true);
      case CANCEL_WAIT ->
          new Reply.WaitCancelled(
              Reply.CancelOutcome.GRANTED, List.of(new Grant("a", 3)), 42, true, ATTEMPT, SKIP);
      case PUBLISH -> new Reply.Published(((Request.Publish) request).lock(), true);
      case CHECK -> new Reply.Checked(true, 3, List.of(HOLDER));
      case GET_LOCK ->
          new Reply.LockState(
              ((Request.GetLock) request).lock(),
              2,
              3,
              List.of(HOLDER),
              List.of(WAITER),
              1,
              "value",
              42);
      case LIST_LOCKS ->
          new Reply.LockPage(List.of(new LockRow("a", 2, 3, 1, 1, HOLDER, WAITER)), true, 42);
      case GET_SESSION ->
          new Reply.SessionState(
              SESSION,
              List.of(new Reply.HeldLock("a", HOLDER)),
              List.of(new Reply.AwaitedLock("b", WAITER)),
              42);
      case LIST_SESSIONS -> new Reply.SessionPage(List.of(SESSION), true, 42);
      case WATCH -> new Reply.Watching(1, 42, false);
      case UNWATCH -> new Reply.Unwatched(((Request.Unwatch) request).watch());
      case CLUSTER ->
          new Reply.ClusterState(
              "peer-1",
              LEADER,
              5,
              42,
              41,
              List.of(
                  new PeerRow(
                      "peer-1",
                      "127.0.0.1:7070",
                      PeerRole.LEADER,
                      42,
                      0,
                      1,
                      8,
                      new PeerBuild("1.0", "abc"),
                      400,
                      "connect timed out")),
              "storage failed",
              8);
      case FORCE_RELEASE ->
          new Reply.ForceReleased(((Request.ForceRelease) request).lock(), 1, true, 10_000L);
      case RESIZE ->
          new Reply.Resized(
              ((Request.Resize) request).lock(), ((Request.Resize) request).limit(), 3, 1, true);
      case LIST_JOBS ->
          new Reply.JobPage(
              List.of(new JobRow("jobs/a", JOB, true, HOLDER, List.of(WAITER), 1, STATUS)),
              false,
              42,
              new JobScan(PERIOD, "a", Map.of(JobState.LATE, 1), "b"));
      case START -> new Reply.Started(request.lock());
      case REPAIR_JOB -> new Reply.JobRepaired(request.lock(), 1_780_000_000_000L, true);
      case RETIRE_JOBS -> new Reply.JobsRetired(2, 1, "jobs/a", true);
      case RESET_JOB -> new Reply.JobReset(request.lock(), JOB, true);
      case FORGET -> new Reply.Forgotten(((Request.Forget) request).lock(), 7);
      case MEMBERS, ADD_MEMBER, PROMOTE_MEMBER, DEMOTE_MEMBER, MOVE_MEMBER, REMOVE_MEMBER ->
          new Reply.MemberList(
              List.of(
                  new MemberRow(
                      "peer-4",
                      "127.0.0.1:7803",
                      "127.0.0.1:7073",
                      MemberRole.LEARNER,
                      false,
                      41,
                      1,
                      3)),
              true,
              42);
      case TRANSFER -> new Reply.Transferred("peer-2");
    };
  }
}
