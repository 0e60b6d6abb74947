package io.holdfast.chaos.sim.checks;

import io.holdfast.api.RunOutcome;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One start of a job on a host: what it asked for, what the log did, and what it was told. */
public final class JobStart {
  /** The client reads the wall clock in whole milliseconds. */
  private static final long ROUNDING_MILLIS = 2;

  /** Unique, so that the log's entries name their start. */
  public final String owner;

  /** Whether the client runs the work, and so must keep its lock while it closes. */
  public boolean scoped;

  final ClientHost host;
  final String lock;
  final long periodMillis;
  final long askedNanos;

  /** How long it stands by; negative without a limit. */
  final long waitMillis;

  /** When it asked, by its host's clock. */
  final long askedAtHostNanos;

  private final long askedAtWallNanos;
  private final long refusalsBefore;

  /** Whether its wait also covers an absent service. */
  boolean standsBy;

  /** Whether a leader may refuse it by its clock. */
  boolean refusable;

  /** Its grants in the log, by token, as they began. */
  final Map<Long, PeriodModel.Try> grants = new HashMap<>();

  /** The log's other answers; several if it asked again in another session. */
  final List<PeriodModel.Refusal> refusals = new ArrayList<>();

  /** The last token of the job at the first refusal. */
  long tokenAtRefusal;

  /** When the log refused its latest request; 0 if it has not. */
  long refusedNanos;

  /** Whether a later period has ended a retry delay for which it was waiting. */
  boolean leftWithDelay;

  /** Its latest wait or hold in the log. */
  @Nullable Stake stake;

  /** Whether the application has the answer to its acquire, or has withdrawn it. */
  boolean answered;

  /** The hold under which its work began. */
  @Nullable Stake hold;

  /** How the application ended that work. */
  @Nullable RunOutcome reported;

  /** How the log ended that hold. */
  @Nullable RunOutcome recorded;

  boolean toldUnrecorded;

  JobStart(
      String owner,
      ClientHost host,
      String lock,
      long periodMillis,
      long waitMillis,
      long askedNanos) {
    this.owner = owner;
    this.host = host;
    this.lock = lock;
    this.periodMillis = periodMillis;
    this.waitMillis = waitMillis;
    this.askedNanos = askedNanos;
    this.askedAtHostNanos = host.nanoTime();
    this.askedAtWallNanos = host.wallNanos();
    this.refusalsBefore = host.access().refusals();
  }

  public boolean hasClosedClient() {
    return host.isClosed();
  }

  /** Whether its client may have ended the hold at its maximum, which counts from the request. */
  boolean mayHaveReachedMaximum(Stake granted) {
    long millis = granted.asked.holdMillis();
    return millis > 0
        && (host.wallNanos() - askedAtWallNanos) / 1_000_000 + ROUNDING_MILLIS >= millis;
  }

  /** Whether a peer has refused its client's credentials since it asked. */
  boolean wasRefusedAccess() {
    return host.access().refusals() > refusalsBefore;
  }

  @Override
  public String toString() {
    return owner + " of " + host.name() + " for period " + periodMillis + " of " + lock;
  }
}
