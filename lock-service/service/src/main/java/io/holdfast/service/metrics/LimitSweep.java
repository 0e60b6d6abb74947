package io.holdfast.service.metrics;

import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.view.Scan;
import io.holdfast.locks.view.UsageVisitor;
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.PeerServiceSettings;
import io.holdfast.service.settings.Share;

/**
 * Finds the fullest limit and the fullest share, in passes over the sessions. Every peer sweeps.
 */
final class LimitSweep implements UsageVisitor {

  private final PeerMetrics metrics;
  private final LockStateMachine machine;
  private final PeerServiceSettings settings;
  private final Batch.Sizes sizes;
  private Scan scan;
  private LimitUse fullestLimit = LimitUse.NONE;
  private LimitUse fullestShare = LimitUse.NONE;

  LimitSweep(
      PeerMetrics metrics,
      LockStateMachine machine,
      PeerServiceSettings settings,
      Batch.Sizes sizes) {
    this.metrics = metrics;
    this.machine = machine;
    this.settings = settings;
    this.sizes = sizes;
    this.scan = machine.capacity().scanUsage(this);
  }

  /** Looks at the next slice, and publishes the result after the last. */
  void advance(LimitUse ownLimit, LimitUse ownShare) {
    if (scan.advance(sizes.of(Batch.SESSIONS_SWEPT))) {
      metrics.setFullest(fullestLimit.orFuller(ownLimit), fullestShare.orFuller(ownShare));
      fullestLimit = LimitUse.NONE;
      fullestShare = LimitUse.NONE;
      scan = machine.capacity().scanUsage(this);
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
    long share = Share.of(all(limit), settings.sharePercent());
    if (LimitUse.percent(used, share) > fullestShare.percent()
        && !(isPrincipal && settings.authority().isAdministrator(client))) {
      fullestShare = new LimitUse(limit.field(), "client " + client, used, share);
    }
  }

  private long all(Limit limit) {
    return machine.capacity().limits().get(limit);
  }
}
