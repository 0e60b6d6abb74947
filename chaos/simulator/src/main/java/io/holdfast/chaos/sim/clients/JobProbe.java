package io.holdfast.chaos.sim.clients;

import static io.holdfast.chaos.sim.checks.Checks.JOB_LOCK;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.checks.SessionCheck;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.sim.SimWorld;
import java.util.random.RandomGenerator;

/** A job that takes a lock in the session of a client. The client must never release that hold. */
final class JobProbe implements Ledger.Listener {
  private static final String OWNER = "job";
  private static final int PAUSE_MILLIS_MAX = 1_000;
  private static final int WORK_MILLIS_MAX = 5_000;

  private final SimWorld world;
  private final Cluster cluster;
  private final SessionCheck sessions;
  private final RandomGenerator random;
  private int jobs;

  JobProbe(SimWorld world, Cluster cluster, SessionCheck sessions) {
    this.sessions = sessions;
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().of("job", 0);
  }

  void start() {
    world.afterMillis(1 + random.nextInt(PAUSE_MILLIS_MAX), this::findSession);
  }

  private void findSession() {
    if (!cluster.isHealing()) {
      cluster
          .ledger()
          .anyHold(random)
          .filter(hold -> sessions.isOfClient(hold.session.id()))
          // A job stops when the faults end. Its hold would use up a survivor's share for good.
          .filter(hold -> !Survivors.owns(hold))
          .ifPresentOrElse(hold -> work(hold.session), this::start);
    }
  }

  private void work(Ledger.Session session) {
    String id = "job-" + ++jobs;
    String principal = cluster.tenancy().principals() ? session.account() : "";
    OneShotCalls calls = new OneShotCalls(world, cluster, principal, random);
    calls.insist(
        new Request.Acquire(
            session.id(), 0, RequestId.of(id), JOB_LOCK, OWNER, AcquireMode.exclusive(), 0),
        reply -> {
          if (reply instanceof Reply.Granted granted) {
            world.coverage().mark("probe: a job holds a lock in a client's session");
            Request release =
                new Request.Release(
                    session.id(), RequestId.of(id + "-end"), JOB_LOCK, OWNER, granted.token());
            world.afterMillis(
                random.nextInt(WORK_MILLIS_MAX), () -> calls.insist(release, unused -> start()));
          } else {
            start();
          }
        });
  }

  /** A client numbers its requests; the job names them. */
  @Override
  public void applied(Ledger.Entry entry) {
    if (entry.command() instanceof Command.Release release
        && release.lock().value().equals(JOB_LOCK)
        && release.request().id() instanceof RequestId.Sequence
        && entry.result() instanceof CommandResult.Released) {
      world.violate("foreign-hold", "a client releases the hold of a job: " + release);
    }
  }
}
