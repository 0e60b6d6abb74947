package io.holdfast.api;

import java.time.ZoneId;
import java.util.List;

/** One of everything, at least. */
final class Samples {
  private static final long PERIOD = 1_780_362_000_000L;
  private static final Attempt ATTEMPT = new Attempt(PERIOD, 2, false);
  private static final Run RUN =
      new Run(
          PERIOD,
          "Europe/Berlin",
          2,
          7,
          "4711@host-7",
          "main",
          PERIOD + 40,
          PERIOD + 900,
          RunOutcome.SUCCEEDED);
  private static final Skip DONE = new Skip(Skip.Reason.DONE, PERIOD, RUN);
  private static final JobRecord JOB = new JobRecord(RUN, RUN, PERIOD + 172_800_000);

  private static final LeaderHint LEADER = new LeaderHint("p2", "host-2:7070");
  private static final List<Holder> HOLDERS =
      List.of(
          new Holder(
              5,
              "worker-1",
              new FencingToken(41),
              AcquireMode.shared(),
              0,
              false,
              0,
              "",
              false,
              0,
              false),
          new Holder(
              9,
              "größe \uD83D\uDD12",
              new FencingToken(42),
              AcquireMode.semaphore(10, 3),
              97,
              true,
              4_000,
              "nightly.sh on größe-3",
              false,
              0,
              false),
          new Holder(
              6,
              "t1-1",
              new FencingToken(43),
              AcquireMode.shared(),
              98,
              false,
              0,
              "",
              true,
              0,
              false));

  static final List<Request> REQUESTS =
      List.of(
          new Request.Hello(1, "test", null),
          new Request.Hello(1, "test", "bearer"),
          new Request.OpenSession("nonce-1", 10_000, "host:pid"),
          new Request.OpenSession("nonce-2", 10_000, ""),
          new Request.KeepAlive(5),
          new Request.CloseSession(5),
          new Request.Attach(Long.MAX_VALUE),
          new Request.Acquire(5, 0, null, "orders/42", "w", AcquireMode.exclusive(), 5_000)
              .identified(RequestId.of(8), 7),
          new Request.Acquire(
              0, 3_000, RequestId.of("key"), "größe/\uD83D\uDD12", "w", AcquireMode.shared(), -1),
          new Request.Acquire(5, 0, null, "pool", "w", AcquireMode.semaphore(10, 3), 0),
          new Request.Acquire(
              5,
              0,
              RequestId.of(9),
              0,
              "a",
              "w",
              AcquireMode.exclusive(),
              10,
              60_000,
              "thread-1",
              null),
          new Request.Acquire(5, 0, null, "a", "w", AcquireMode.exclusive(), 0).with(null, "00-1"),
          new Request.AcquireAll(
              5, RequestId.of(9), 0, List.of("a", "b/c"), "w", 10, 0, null, null),
          new Request.AcquireAll(5, null, 0, List.of("a"), "w", 0, 0, "t", "00-1"),
          new Request.AcquireAll(
              5, RequestId.of(9), 0, List.of("a", "b/c"), "w", 10, 60_000, "t", null),
          new Request.Release(5, RequestId.of(10), "orders/42", "w", 41),
          new Request.Release(5, RequestId.of(10), 0, "orders/42", "w", 41, 5_000),
          new Request.CancelWait(5, RequestId.of(8)),
          new Request.CancelWait(5, RequestId.of("key")),
          new Request.Publish(5, RequestId.of(11), 0, "leader", "w", 41, "{\"a\":\"\\\n\"}"),
          new Request.Check("orders/42", 41, true),
          new Request.GetLock("orders/42", false),
          new Request.ListLocks("", "", 100, false),
          new Request.ListLocks("orders/", "orders/42", 1, true),
          new Request.ListLocks("orders/", LockOrder.WAITING, "", 50, true),
          new Request.GetSession(77, false),
          new Request.GetSession(77, true),
          new Request.ListSessions(0, 100, false),
          new Request.ListSessions(77, 1, true),
          new Request.Watch("orders/42", null, 0),
          new Request.Watch(null, "", 17),
          new Request.Unwatch(3),
          new Request.Cluster(),
          new Request.ForceRelease("orders/42", null),
          new Request.ForceRelease("orders/42", RequestId.of("f")),
          new Request.ForceRelease("orders/42", RequestId.of("f"), 7, true),
          new Request.CloseSession(7, true, true),
          new Request.Release(
              7, RequestId.of(3), 0, "orders/42", "main", 7, 0, null, null, true, true),
          new Request.Forget("orders/42"),
          new Request.Resize("pools/db", 8, null),
          new Request.Resize("pools/db", 8, RequestId.of("r")),
          acquireOf(new PeriodRequest(PERIOD, null, PERIOD + 1_000, 1, null, JobOptions.NONE)),
          acquireOf(
              new PeriodRequest(
                  PERIOD,
                  new PeriodCalendar(86_400_000, 10_800_000, ZoneId.of("Europe/Berlin")),
                  0,
                  0,
                  null,
                  JobOptions.NONE)),
          new Request.Release(
              7, RequestId.of(3), 0, "jobs/report", "main", 7, 0, RunOutcome.GIVEN_BACK),
          new Request.ListJobs("jobs/", "jobs/a", 10, true),
          new Request.ResetJob("jobs/report", RequestId.of("r")),
          new Request.Start(7, "jobs/report", 3),
          new Request.RepairJob("jobs/report", 1_780_000_000_000L, RequestId.of("r")),
          new Request.RetireJobs("jobs/", "jobs/a", RequestId.of("r")),
          new Request.Release(7, null, 0, "jobs/report", "main", 3, 0, RunOutcome.FAILED, -1),
          new Request.Acquire(
              7,
              0,
              null,
              0,
              "jobs/report",
              "main",
              AcquireMode.exclusive(),
              0,
              0,
              null,
              null,
              false,
              List.of(),
              new PeriodRequest(
                  1_780_000_000_000L,
                  null,
                  0,
                  2,
                  CronCalendar.parse("0 3 * * 1-5", Times.zone("Europe/Berlin")),
                  new JobOptions(1_000, 2_000, "weekdays", true, true))),
          new Request.Members(),
          new Request.AddMember("peer-4", "host-4:7800", "host-4:7070"),
          new Request.PromoteMember("4"),
          new Request.MoveMember("peer-4", "host-5:7800", "host-5:7070"),
          new Request.DemoteMember("peer-4"),
          new Request.RemoveMember("peer-4"),
          new Request.Transfer(null),
          new Request.Transfer("peer-2"));

  static final List<Reply> REPLIES =
      List.of(
          new Reply.Welcome(
              "p1", LEADER, new ServerLimits(1_000, 86_400_000, 1024, 1 << 20), 0, null, 0),
          new Reply.Welcome(
              "p1", null, new ServerLimits(1_000, 86_400_000, 1024, 1 << 20), 0, null, 0),
          new Reply.Welcome("p1", null, new ServerLimits(1_000, 86_400_000, 9, 99), 1, null, 0),
          new Reply.SessionOpened(5, 10_000, false),
          new Reply.SessionOpened(5, 10_000, true),
          new Reply.Welcome("p1", null, new ServerLimits(1_000, 86_400_000, 9, 99), 4, "00ff", 0),
          new Reply.Welcome("p1", null, new ServerLimits(1_000, 86_400_000, 9, 99), 7, "00ff", 6),
          new Reply.KeptAlive(5, 10_000, 0, List.of(), 0),
          new Reply.KeptAlive(5, 10_000, 77, List.of(), 0),
          new Reply.KeptAlive(
              5, 10_000, 77, List.of(new LostHold("a", 3, Event.Revocation.HOLD_EXPIRED)), 2),
          new Reply.Granted("orders/42", 41, 5, 1_000, true, false),
          new Reply.GrantedAll(List.of(new Grant("a", 1)), 5, 1_000, true, true),
          new Reply.WaitCancelled(
              Reply.CancelOutcome.GRANTED, List.of(new Grant("a", 1)), 9, false),
          new Reply.SessionClosed(5),
          new Reply.Attached(5, null),
          new Reply.Attached(5, List.of()),
          new Reply.Attached(5, List.of(new Grant("a", 1), new Grant("b", 7))),
          new Reply.Granted("orders/42", 41, 5, 1_000),
          new Reply.GrantedAll(List.of(new Grant("a", 1), new Grant("b", 7)), 5, 1_000),
          new Reply.Granted("orders/42", 41, 5, 1_000, true, null),
          new Reply.GrantedAll(List.of(new Grant("a", 1)), 5, 1_000, true, null),
          new Reply.Queued("orders/42", 3, 5),
          new Reply.Busy("orders/42", HOLDERS, 5),
          new Reply.Busy("orders/42", List.of(), 5, true),
          new Reply.Released("orders/42"),
          new Reply.Released("orders/42", true),
          new Reply.WaitCancelled(Reply.CancelOutcome.WITHDRAWN, List.of()),
          new Reply.WaitCancelled(Reply.CancelOutcome.GRANTED, List.of(new Grant("a", 1))),
          new Reply.Published("leader"),
          new Reply.Published("leader", true),
          new Reply.Checked(true, 41, HOLDERS),
          new Reply.LockState(
              "pool",
              10,
              42,
              HOLDERS,
              List.of(new Waiter(6, "w", AcquireMode.exclusive(), 98, 700, "host:pid")),
              1,
              "value",
              99),
          new Reply.LockState("free", 0, 0, List.of(), List.of(), 0, null, 99),
          new Reply.LockPage(List.of(new LockRow("a", 0, 4, 1, 2, null, null)), true, 99),
          new Reply.LockPage(
              List.of(
                  new LockRow(
                      "a",
                      0,
                      4,
                      1,
                      2,
                      HOLDERS.get(0),
                      new Waiter(6, "w", AcquireMode.exclusive(), 98, 700, ""))),
              false,
              99),
          new Reply.SessionState(
              new SessionRow(5, 10_000, "host", "alice", 1, 1, 250),
              List.of(new Reply.HeldLock("a", HOLDERS.get(0))),
              List.of(
                  new Reply.AwaitedLock(
                      "b", new Waiter(5, "w", AcquireMode.exclusive(), 98, 700, ""))),
              99),
          new Reply.SessionPage(
              List.of(
                  new SessionRow(5, 10_000, "host", "alice", 1, 2),
                  new SessionRow(6, 10_000, "", null, 0, 0)),
              false,
              99),
          new Reply.Watching(3, 99, true),
          new Reply.Unwatched(3),
          new Reply.ClusterState(
              "p1",
              LEADER,
              7,
              99,
              98,
              List.of(
                  new PeerRow(
                      "p1", "host-1:7070", PeerRole.FOLLOWER, 98, 1, 12, -1, null, -1, null),
                  new PeerRow("p2", null, PeerRole.UNKNOWN, 0, 0, -1, -1, null, -1, null)),
              "disk failed",
              -1),
          new Reply.ClusterState(
              "p1",
              null,
              7,
              99,
              98,
              List.of(
                  new PeerRow(
                      "p1",
                      null,
                      PeerRole.FOLLOWER,
                      98,
                      1,
                      12,
                      8,
                      new PeerBuild("1.0", "c0ffee"),
                      -1,
                      null),
                  new PeerRow(
                      "p2",
                      null,
                      PeerRole.UNKNOWN,
                      0,
                      0,
                      -1,
                      0,
                      new PeerBuild("1.0", null),
                      -1,
                      null)),
              null,
              0),
          new Reply.ForceReleased("orders/42", 2, false),
          new Reply.ForceReleased("orders/42", 2, true),
          new Reply.Granted("jobs/report", 7, 3, 9, false, null, false, ATTEMPT),
          new Reply.Skipped("jobs/report", DONE, 3, true),
          new Reply.Skipped("jobs/report", new Skip(Skip.Reason.RUNNING, PERIOD, null), 3, false),
          new Reply.WaitCancelled(Reply.CancelOutcome.ENDED, List.of(), 0, null, null, DONE),
          new Reply.WaitCancelled(
              Reply.CancelOutcome.GRANTED,
              List.of(new Grant("jobs/report", 7)),
              9,
              true,
              ATTEMPT,
              null),
          new Reply.JobPage(
              List.of(new JobRow("jobs/report", JOB, true, null, List.of(), 0, null)),
              true,
              9,
              null),
          new Reply.JobReset("jobs/report", JOB, true),
          new Reply.JobReset("jobs/report", null, false),
          new Reply.Started("jobs/report"),
          new Reply.JobRepaired("jobs/report", 1_780_000_000_000L, true),
          new Reply.JobsRetired(2, 1, "jobs/a", true),
          new Reply.Resized("pools/db", 8, 0, 0, false),
          new Reply.Resized("pools/db", 2, 8, 1, true),
          new Reply.MemberList(
              List.of(
                  new MemberRow(
                      "p1", "host-1:7800", "host-1:7070", MemberRole.VOTER, true, 99, 0, 0),
                  new MemberRow(
                      "p4", "host-4:7800", "host-4:7070", MemberRole.LEARNER, false, 0, 99, -1)),
              true,
              99),
          new Reply.Transferred("p2"),
          new Reply.Forgotten("orders/42", 41),
          Reply.Failed.of(ErrorCode.OUTCOME_UNKNOWN, "no answer in time"),
          Reply.Failed.of(ErrorCode.UNAVAILABLE, "behind").withReason(Reply.Failed.LAGGING),
          Reply.Failed.of(ErrorCode.SESSION_EXPIRED, "session", "5", "open another"),
          Reply.Failed.of(ErrorCode.DEADLOCK, "a cycle that ends").withCycleWait(1_000),
          new Reply.Failed(
              ErrorCode.DEADLOCK, "a cycle", null, null, LEADER, List.of("5/w", "a", "6/w", "b")));

  static final List<Event> EVENTS =
      List.of(
          new Event.Granted(5, RequestId.of(8), "orders/42", 42, 1_001, false, false, null),
          new Event.Granted(5, RequestId.of("key"), "orders/42", 42, 1_001, false, false, null),
          new Event.GrantedAll(5, RequestId.of(9), List.of(new Grant("a", 2)), 1_002, false),
          new Event.WaitEnded(5, RequestId.of(8), "orders/42", WaitEnd.TIMEOUT, List.of()),
          new Event.WaitEnded(5, RequestId.of(8), "orders/42", WaitEnd.TIMEOUT, HOLDERS),
          new Event.Revoked(5, "orders/42", "w", 42, 1_003, Event.Revocation.FORCED),
          new Event.Revoked(5, "orders/42", "w", 42, 1_003, Event.Revocation.HOLD_EXPIRED),
          new Event.SessionEnded(5, SessionEnd.EXPIRED),
          new Event.LockChanged(
              3, 1_003, Event.Change.GRANTED, "a", 5, "w", 3, null, false, 0, "", null),
          new Event.LockChanged(
              3, 1_004, Event.Change.VALUE, "a", 0, null, 0, "v", false, 0, "", null),
          new Event.WatchReset(3, 1_005),
          new Event.LeaderChanged(LEADER, null),
          new Event.LeaderChanged(null, null),
          new Event.LeaderChanged(null, "00ff"),
          new Event.HoldsReset(5),
          new Event.Recall(5, "orders/42", 42),
          new Event.Cycle(5, "orders/42"),
          new Event.Granted(5, RequestId.of(8), "orders/42", 42, 1_001, false, true, null),
          new Event.LockChanged(
              1, 1_001, Event.Change.GRANTED, "orders/42", 5, "main", 42, null, true, 0, "", null),
          new Event.Granted(5, RequestId.of(8), "orders/42", 42, 1_001, true, false, null),
          new Event.GrantedAll(5, RequestId.of(9), List.of(new Grant("a", 2)), 1_002, true),
          new Event.Granted(3, RequestId.of(1), "jobs/report", 7, 9, false, false, ATTEMPT),
          new Event.WaitEnded(
              3, RequestId.of(1), "jobs/report", WaitEnd.CANCELLED, List.of(), DONE),
          new Event.GoingAway());

  private Samples() {}

  private static Request acquireOf(PeriodRequest period) {
    return new Request.Acquire(
        7,
        0,
        RequestId.of(2),
        0,
        "jobs/report",
        "main",
        AcquireMode.exclusive(),
        0,
        0,
        null,
        null,
        false,
        List.of(),
        period);
  }
}
