package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Grant;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Asked;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.client.JobRun;
import io.holdfast.client.Lease;
import io.holdfast.client.PeriodResult;
import io.holdfast.locks.PeriodClaim;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A period runs out of attempts only after so many whose work may have begun. It counts what the
 * hosts did, and relies neither on the record nor on what their requests asked the service for.
 */
public final class AttemptCheck implements Ledger.Listener, ClientNetwork.Tap {
  private final SimWorld world;
  private final List<Stake> holds = new ArrayList<>();

  /** Immediate grants, those whose start a client has confirmed, and those with work. */
  private final Set<Grant> mayHaveBegun = new HashSet<>();

  AttemptCheck(SimWorld world) {
    this.world = world;
  }

  @Override
  public void began(Stake stake, Ledger.Entry entry) {
    if (stake.isHold()) {
      holds.add(stake);
      if (Asked.by(entry.command()).filter(stake.asked::equals).isPresent()) {
        mayHaveBegun.add(grantOf(stake));
      }
    }
  }

  private static Grant grantOf(Stake hold) {
    return new Grant(hold.lock.value(), hold.token);
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    if (exchange.request() instanceof Request.Start start) {
      mayHaveBegun.add(new Grant(start.lock(), start.token()));
    }
  }

  /** The work begins. */
  public void works(Lease lease) {
    mayHaveBegun.add(new Grant(lease.lock(), lease.token()));
  }

  /** A host is told that it need not run the job. */
  public void skipped(Fleet.Job job, PeriodResult answer) {
    if (answer.status() != PeriodResult.Status.DONE
        || answer.run().orElseThrow().outcome() == JobRun.Outcome.SUCCEEDED) {
      return;
    }
    long attempts =
        holds.stream()
            .filter(it -> it.lock.value().equals(job.lock()) && isOf(it, answer))
            .filter(it -> mayHaveBegun.contains(grantOf(it)))
            .count();
    if (job.maxAttempts() == 0 || attempts < job.maxAttempts()) {
      world.violate(
          "job-run",
          "the work of %s may have begun %d times, but a host is told: %s"
              .formatted(job, attempts, answer));
    }
  }

  private static boolean isOf(Stake hold, PeriodResult answer) {
    PeriodClaim claim = hold.asked.period();
    return claim != null && claim.periodMillis() == answer.period().toEpochMilli();
  }
}
