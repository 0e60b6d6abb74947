package io.holdfast.locks;

import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.view.MachineCounts;
import io.holdfast.locks.view.Scan;
import io.holdfast.locks.view.Usage;
import io.holdfast.locks.view.UsageVisitor;

/** Reads the limits, and how much of them is in use. */
public final class CapacityQueries {
  private final ApplyStep step;
  private final MachineSizes sizes;

  CapacityQueries(ApplyStep step, MachineSizes sizes) {
    this.step = step;
    this.sizes = sizes;
  }

  /** What the live sessions of a principal or an address have. */
  public Usage usage(String client) {
    Account account = step.state().accounts.get(client);
    return account == null ? Usage.NOTHING : account.view(step.state().chargedBytes(account));
  }

  /** What the live sessions of a principal or an address have of one lock. */
  public Usage.OfLock usage(String client, LockName lock) {
    LockRecord found = step.state().locks.get(lock);
    Account account = step.state().accounts.get(client);
    return found == null || account == null ? Usage.OfLock.NOTHING : account.view(found);
  }

  /** Begins a scan of how much of the limits is in use. */
  public Scan scanUsage(UsageVisitor visitor) {
    return UsageScan.of(step::state, visitor);
  }

  public MachineSizes sizes() {
    return sizes;
  }

  /** The limits in force. */
  public LimitsInForce limits() {
    return step.state().limits;
  }

  /** Totals of the state. */
  public MachineCounts counts() {
    return new MachineCounts(
        step.state().sessions.size(),
        step.state().locks.size(),
        step.state().locks.idleCount(),
        step.state().holdCount,
        step.state().waitCount,
        step.state().tokenFloor,
        step.state().totalBytes());
  }
}
