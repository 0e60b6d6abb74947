package io.holdfast.chaos.sim.clients;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.OldStore;
import io.holdfast.raft.sim.SimWorld;

/**
 * Retries an acquire of an {@link OldStore}. It must get the same grant while its session lives.
 */
final class OldStoreProbe {
  private OldStoreProbe() {}

  static void start(SimWorld world, Cluster cluster, OldStore store) {
    new OneShotCalls(world, cluster, "", world.random().of("old-store", 0))
        .insist(
            store.acquire(),
            reply -> {
              if (reply instanceof Reply.Granted granted && granted.repeated()) {
                world.coverage().mark("probe: retry of a grant from level " + store.level());
              } else if (!(reply instanceof Reply.Failed failed
                  && failed.error() == ErrorCode.SESSION_EXPIRED)) {
                world.violate("retry", "a grant from level " + store.level() + " becomes " + reply);
              }
            });
  }
}
