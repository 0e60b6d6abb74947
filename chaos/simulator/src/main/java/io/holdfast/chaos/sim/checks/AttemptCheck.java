package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Grant;
import io.holdfast.api.Request;
import io.holdfast.api.RunOutcome;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.chaos.sim.plan.JobCaller;
import io.holdfast.client.Lease;
import io.holdfast.client.PeriodResult;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares what the hosts did and asked for with what they get. An attempt counts only if its work
 * began or its host was confirming it, a host stands by for its whole wait, a retry delay ends on
 * time, and the log has the host's own options. The other checks go by the record and the requests
 * in the log.
 */
public final class AttemptCheck implements Ledger.Listener, ClientNetwork.Tap {
  /** Clients and peers count in whole milliseconds. */
  private static final long ROUNDING_MILLIS = 3;

  /** The expiry of a timer is a commit. */
  private static final long EXPIRY_NANOS_MAX = 400_000_000;

  private final SimWorld world;
  private final Ledger ledger;
  private final PeriodCheck periods;
  private final Map<String, Fleet.Job> optionsByOwner = new HashMap<>();
  private final List<Stake> running = new ArrayList<>();
  private final Set<Grant> confirming = new HashSet<>();
  private final Set<Grant> worked = new HashSet<>();
  private final Set<Grant> overdue = new HashSet<>();

  AttemptCheck(SimWorld world, Ledger ledger, PeriodCheck periods) {
    this.world = world;
    this.ledger = ledger;
    this.periods = periods;
  }

  /** A host starts a job with these options. */
  public void asks(JobStart start, Fleet.Job job) {
    optionsByOwner.put(start.owner, job);
  }

  Fleet.Job optionsOf(Stake stake) {
    return Objects.requireNonNull(optionsByOwner.get(stake.asked.owner()));
  }

  JobCaller callerOf(Ledger.Asked asked) {
    return periods.startOf(asked).host.caller();
  }

  @Override
  public void began(Stake stake, Ledger.Entry entry) {
    if (stake.isHold()) {
      running.add(stake);
      world.coverage().mark("jobs: grant to a caller of kind " + callerOf(stake.asked));
    }
  }

  @Override
  public void reached(Ledger.Entry entry, LockStateMachine state) {
    Ledger.Asked.by(entry.command())
        .filter(it -> it.period() != null)
        .ifPresent(
            it ->
                requireOptions(
                    Objects.requireNonNull(optionsByOwner.get(it.owner())),
                    callerOf(it),
                    Objects.requireNonNull(it.period())));
    List<Stake> ended = running.stream().filter(it -> it.end != null || it.isKept()).toList();
    running.removeAll(ended);
    ended.stream().filter(it -> !worked.contains(grantOf(it))).forEach(this::requireNoAttempt);
  }

  /** Guarantee 9. An earlier client has it only for the grants that it confirms. */
  private void requireNoAttempt(Stake hold) {
    RunOutcome outcome = periods.modelOf(hold.lock.value()).outcomeOf(hold.token);
    if (outcome == RunOutcome.GIVEN_BACK) {
      world.coverage().mark("jobs: grant without work uses no attempt");
    } else if (outcome == RunOutcome.LOST && confirming.contains(grantOf(hold))) {
      world.coverage().exempt("job-run: attempt lost during its confirmation");
    } else if (outcome == RunOutcome.LOST && !hold.needsConfirmation()) {
      world.coverage().exempt("job-run: attempt used by a grant that an earlier client missed");
    } else {
      world.violate(
          "job-run", "no work began under %s, but it counts as %s".formatted(hold, outcome));
    }
  }

  private Stream<Stake> delays() {
    return ledger.open().stream().filter(Stake::isKept);
  }

  private long leftNanos(Stake delay) {
    long period = Objects.requireNonNull(delay.asked.period()).periodMillis();
    return periods.modelOf(delay.lock.value()).delayedUntilNanos(period) - world.now();
  }

  /** The time until the first retry delay ends; 0 without one. */
  public long delayLeftMillis() {
    return delays().mapToLong(this::leftNanos).min().orElse(0) / 1_000_000;
  }

  /**
   * @param recoveredNanos when the peers are over their last fault
   */
  void tick(long recoveredNanos) {
    for (Stake delay : delays().filter(it -> leftNanos(it) < -EXPIRY_NANOS_MAX).toList()) {
      if (recoveredNanos < delay.beganNanos) {
        world.violate("job-run", delay + " outlasts its retry delay");
      } else if (overdue.add(grantOf(delay))) {
        world.coverage().exempt("job-run: retry delay prolonged by a fault");
      }
    }
  }

  private void requireOptions(Fleet.Job job, JobCaller caller, PeriodClaim claim) {
    PeriodClaim.Terms terms = claim.terms();
    if (claim.maxAttempts() != job.maxAttempts()
        || (terms == null ? 0 : terms.retryDelayMillis()) != job.retryDelayMillis()
        || (terms != null && terms.confirmsStart()) != caller.confirms(true)
        || (terms != null && terms.confirmsEveryStart()) != caller.confirms(false)) {
      world.violate(
          "job-run",
          "a caller of kind %s asks for %s, but the log has %s".formatted(caller, job, claim));
    }
  }

  private static Grant grantOf(Stake hold) {
    return new Grant(hold.lock.value(), hold.token);
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    if (exchange.request() instanceof Request.Start start) {
      confirming.add(new Grant(start.lock(), start.token()));
      ledger
          .hold(start.lock(), start.token())
          .filter(hold -> !hold.needsConfirmation())
          .ifPresent(
              hold ->
                  world.violate(
                      "job-run", hold + " awaits a confirmation that its client never offered"));
    }
  }

  /** The work begins. */
  public void works(Lease lease) {
    worked.add(new Grant(lease.lock(), lease.token()));
  }

  /** A host is told that it need not run the job. */
  public void skipped(JobStart start, PeriodResult answer) {
    if (answer.status() != PeriodResult.Status.RUNNING) {
      return;
    }
    long waitedMillis = (world.now() - start.askedNanos) / 1_000_000;
    if (start.leftWithDelay) {
      world.coverage().exempt("job-run: wait ended with its retry delay");
    } else if (start.waitMillis < 0 || waitedMillis + ROUNDING_MILLIS < start.waitMillis) {
      world.violate(
          "job-run",
          "%s has a wait of %d ms, but after %d ms it is told: %s"
              .formatted(start, start.waitMillis, waitedMillis, answer));
    } else if (start.standsBy) {
      world.coverage().exempt("job-run: lock taken for a standby's whole wait");
    }
  }
}
