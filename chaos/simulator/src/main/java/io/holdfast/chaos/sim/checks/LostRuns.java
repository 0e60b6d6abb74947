package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.locks.command.Command;
import io.holdfast.raft.sim.SimWorld;
import java.util.concurrent.TimeUnit;

/**
 * An attempt is lost, or its success unrecorded, only with its session, by an administrator, or at
 * its maximum hold time.
 */
final class LostRuns {
  private final SimWorld world;
  private final SessionCheck sessions;
  private final Causes causes;

  LostRuns(SimWorld world, SessionCheck sessions, Causes causes) {
    this.world = world;
    this.sessions = sessions;
    this.causes = causes;
  }

  /**
   * Whether an administrator has ended the hold, or a fault has cost its session. A fault that the
   * session has survived is no cause, unless it has kept the client from ending the hold until the
   * service did so, a TTL after the maximum hold time.
   */
  boolean hasCause(JobStart start, Stake hold) {
    long session = hold.session.id();
    return (hold.end != null && hold.end.command() instanceof Command.ForceRelease)
        || wasKeptFromEnding(start, hold)
        || sessions.isClosedByAdministrator(session)
        || (sessions.isLost(session, start.host)
            && causes.explain(start.host, sessions.renewedNanos(session)));
  }

  boolean mayBeRefused(JobStart start, Stake hold) {
    return start.wasRefusedAccess() && causes.explain(start.host, hold.beganNanos);
  }

  private boolean wasKeptFromEnding(JobStart start, Stake hold) {
    long maximumNanos = TimeUnit.MILLISECONDS.toNanos(hold.asked.holdMillis());
    return maximumNanos > 0
        && hold.end != null
        && hold.end.command() instanceof Command.EndHolds
        && causes.explain(start.host, hold.beganNanos + maximumNanos);
  }

  /** The log has ended an attempt that counts, without a release. */
  void judge(JobStart start, Stake hold, Entry end) {
    boolean closed = end.command() instanceof Command.CloseSession && start.host.isClosed();
    boolean worked = start.hold == hold;
    if (hasCause(start, hold)) {
      world.coverage().exempt("period: attempt lost by a fault or an administrator");
    } else if (closed && worked && !start.scoped && start.reported == null) {
      world.coverage().mark("period: client closed during the work");
    } else {
      world.violate(
          "period",
          "%s loses its attempt by %s without a fault that ended its session; its work %s"
              .formatted(
                  start, end.command(), worked ? "reported " + start.reported : "never began"));
    }
  }
}
