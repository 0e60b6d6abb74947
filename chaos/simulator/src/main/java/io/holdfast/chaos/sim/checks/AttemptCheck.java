package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Grant;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Ledger;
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
import java.util.Objects;
import java.util.Set;

/**
 * Compares what the hosts did and asked for with what they get. A period runs out of attempts only
 * after so many whose work may have begun, a host stands by for its whole wait, and the log has the
 * job's own options. The other checks go by the record and the requests in the log.
 */
public final class AttemptCheck implements Ledger.Listener, ClientNetwork.Tap {
  /** Clients and peers count in whole milliseconds. */
  private static final long ROUNDING_MILLIS = 3;

  private final SimWorld world;
  private final Fleet fleet;
  private final List<Stake> holds = new ArrayList<>();

  /** Grants whose start a client has confirmed, and those with work. */
  private final Set<Grant> mayHaveBegun = new HashSet<>();

  AttemptCheck(SimWorld world, Fleet fleet) {
    this.world = world;
    this.fleet = fleet;
  }

  @Override
  public void began(Stake stake, Ledger.Entry entry) {
    fleet.jobs().stream()
        .filter(job -> job.lock().equals(stake.lock.value()))
        .forEach(job -> requireOptions(job, Objects.requireNonNull(stake.asked.period())));
    if (stake.isHold()) {
      holds.add(stake);
    }
  }

  private void requireOptions(Fleet.Job job, PeriodClaim claim) {
    long delayMillis = claim.terms() == null ? 0 : claim.terms().retryDelayMillis();
    if (claim.maxAttempts() != job.maxAttempts() || delayMillis != job.retryDelayMillis()) {
      world.violate("job-run", "a host asks for %s, but the log has %s".formatted(job, claim));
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
  public void skipped(Fleet.Job job, JobStart start, PeriodResult answer) {
    if (answer.status() == PeriodResult.Status.RUNNING) {
      requireWholeWait(start, answer);
    } else if (answer.status() == PeriodResult.Status.DONE
        && answer.run().orElseThrow().outcome() != JobRun.Outcome.SUCCEEDED) {
      requireAllAttempts(job, answer);
    }
  }

  private void requireWholeWait(JobStart start, PeriodResult answer) {
    long waitedMillis = (world.now() - start.askedNanos) / 1_000_000;
    if (!start.leftWithDelay
        && (start.waitMillis < 0 || waitedMillis + ROUNDING_MILLIS < start.waitMillis)) {
      world.violate(
          "job-run",
          "%s has a wait of %d ms, but after %d ms it is told: %s"
              .formatted(start, start.waitMillis, waitedMillis, answer));
    }
  }

  private void requireAllAttempts(Fleet.Job job, PeriodResult answer) {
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
