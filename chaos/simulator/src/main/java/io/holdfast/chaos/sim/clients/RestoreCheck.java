package io.holdfast.chaos.sim.clients;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.view.MachineCounts;
import io.holdfast.locks.view.SessionView;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.function.Predicate;

/**
 * Judges a cluster that was restored from a backup against all that the earlier clusters did, also
 * after the backup: every lock is free, no old session lives, and tokens and session ids are
 * higher.
 */
public final class RestoreCheck implements Ledger.Listener {
  private static final int SESSIONS_PER_BATCH = 1_000;
  private static final long RETRY_MILLIS = 500;
  private static final long TTL_MILLIS = 3_000;

  private final SimWorld world;
  private final Cluster cluster;
  private final LockStateMachine saved;
  private final long oldIndexMax;
  private final long oldTokenMax;
  private int unanswered;

  public RestoreCheck(
      SimWorld world, Cluster cluster, LockStateMachine saved, List<Cluster> earlier) {
    this.world = world;
    this.cluster = cluster;
    this.saved = saved;
    oldIndexMax = earlier.stream().mapToLong(it -> it.invariants().committed()).max().orElseThrow();
    oldTokenMax = earlier.stream().mapToLong(it -> it.ledger().tokenMax()).max().orElseThrow();
    cluster.ledger().listen(this);
  }

  /** Checks the state that the restored peer has loaded. */
  public void loaded(LockStateMachine restored) {
    MachineCounts counts = restored.capacity().counts();
    if (counts.sessions() + counts.holds() + counts.waits() > 0) {
      world.violate("restore", "the cluster begins with sessions, holds or waits: " + counts);
    }
    if (saved.capacity().counts().sessions() > SESSIONS_PER_BATCH) {
      world.coverage().mark("restore: more than 1,000 sessions ended");
    }
    if (saved.locks().isTaken(LockName.of(Ballast.KEPT_LOCK))) {
      world.coverage().mark("restore: kept lock freed");
    }
  }

  @Override
  public void began(Ledger.Stake stake, Ledger.Entry entry) {
    if (stake.isHold()) {
      world.coverage().mark("restore: grant to a client");
      if (stake.token <= oldTokenMax) {
        world.violate(
            "restore", stake.lock + " has token " + stake.token + " after " + oldTokenMax);
      }
    }
  }

  @Override
  public void applied(Ledger.Entry entry) {
    if (entry.result() instanceof CommandResult.SessionOpened opened
        && opened.session() <= oldIndexMax) {
      world.violate("restore", "session " + opened.session() + " opens after index " + oldIndexMax);
    }
  }

  /** Renews a session of the backup, and takes the lock that is kept in a large state. */
  public void probe() {
    for (SessionView old : saved.sessions().list(0, 1)) {
      ask(new Request.KeepAlive(old.id()), reply -> fails(reply, ErrorCode.SESSION_EXPIRED));
    }
    ask(
        new Request.Acquire(
            0,
            TTL_MILLIS,
            RequestId.of("after-restore"),
            Ballast.KEPT_LOCK,
            "after-restore",
            AcquireMode.exclusive(),
            0),
        reply ->
            reply instanceof Reply.Granted granted
                ? granted.token() > oldTokenMax && granted.session() > oldIndexMax
                : fails(reply, ErrorCode.LIMIT_EXCEEDED));
  }

  public boolean isAnswered() {
    return unanswered == 0;
  }

  private static boolean fails(Reply reply, ErrorCode error) {
    return reply instanceof Reply.Failed failed && failed.error() == error;
  }

  private void ask(Request request, Predicate<Reply> expected) {
    unanswered++;
    new Question(request, expected).send();
  }

  /** A request that is repeated until its answer is final. */
  private final class Question {
    private final Request request;
    private final Predicate<Reply> expected;
    private final DirectClient client = new DirectClient("");
    private boolean answered;

    private Question(Request request, Predicate<Reply> expected) {
      this.request = request;
      this.expected = expected;
    }

    private void send() {
      if (!answered) {
        cluster.leader().ifPresent(leader -> client.send(leader, request, this::reply));
        world.afterMillis(RETRY_MILLIS, this::send);
      }
    }

    private void reply(Reply reply) {
      if (answered) {
        return;
      }
      if (expected.test(reply)) {
        answered = true;
        unanswered--;
      } else if (!(reply instanceof Reply.Failed failed && failed.error().retryable())) {
        world.violate("restore", request + " is answered with " + reply);
      }
    }
  }
}
