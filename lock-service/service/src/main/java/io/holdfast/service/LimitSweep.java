package io.holdfast.service;

import io.holdfast.locks.command.Limit;
import io.holdfast.locks.view.Scan;
import io.holdfast.locks.view.UsageVisitor;

/**
 * Finds the fullest limit and the fullest share, in passes over the sessions. Every peer sweeps.
 */
final class LimitSweep implements UsageVisitor {

  private final PeerContext context;
  private Scan scan;
  private LimitUse fullestLimit = LimitUse.NONE;
  private LimitUse fullestShare = LimitUse.NONE;

  LimitSweep(PeerContext context) {
    this.context = context;
    this.scan = context.machine().capacity().scanUsage(this);
  }

  /** Looks at the next slice, and publishes the result after the last. */
  void advance(ClientShares waits, ClientShares watches) {
    if (scan.advance(context.sizeOf(Batch.SESSIONS_SWEPT))) {
      context
          .metrics()
          .setFullest(
              fullestLimit.orFuller(waits.use("waits")).orFuller(watches.use("watches")),
              fullestShare
                  .orFuller(waits.largestShare("waits"))
                  .orFuller(watches.largestShare("watches")));
      fullestLimit = LimitUse.NONE;
      fullestShare = LimitUse.NONE;
      scan = context.machine().capacity().scanUsage(this);
    }
  }

  @Override
  public void cluster(Limit limit, long used) {
    fullestLimit =
        fullestLimit.orFuller(new LimitUse(limit.field(), "the cluster", used, all(limit)));
  }

  @Override
  public void session(long id, Limit limit, long used) {
    if (LimitUse.percent(used, all(limit)) > fullestLimit.percent()) {
      fullestLimit = new LimitUse(limit.field(), "session " + id, used, all(limit));
    }
  }

  @Override
  public void client(String client, boolean isPrincipal, Limit limit, long used) {
    long share = Share.of(all(limit), context.settings().sharePercent());
    if (LimitUse.percent(used, share) > fullestShare.percent()
        && !(isPrincipal && context.settings().authority().isAdministrator(client))) {
      fullestShare = new LimitUse(limit.field(), "client " + client, used, share);
    }
  }

  private long all(Limit limit) {
    return context.machine().capacity().limits().get(limit);
  }
}
