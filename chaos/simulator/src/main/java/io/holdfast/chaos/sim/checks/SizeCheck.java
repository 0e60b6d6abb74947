package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Sizes;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.view.MachineCounts;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.service.settings.Batch;

/**
 * Counts when a run reaches its {@link Sizes}, as far as the log and the messages show it. No
 * command exceeds its batch, and only a full state refuses a request for its bytes.
 */
final class SizeCheck implements Ledger.Listener, ClientNetwork.Tap, ServicePeer.Listener {
  private static final String CHECK = "sizes";

  private final SimWorld world;
  private final Sizes sizes;
  private long term;

  private SizeCheck(SimWorld world, Sizes sizes) {
    this.world = world;
    this.sizes = sizes;
  }

  static void follow(SimWorld world, Cluster cluster) {
    SizeCheck check = new SizeCheck(world, cluster.sizes());
    cluster.ledger().listen(check);
    cluster.clientNetwork().tap(check);
    cluster.listen(check);
  }

  private void markIf(boolean reached, String path) {
    if (reached) {
      world.coverage().mark("sizes: " + path);
    }
  }

  @Override
  public void reached(Ledger.Entry entry, LockStateMachine state) {
    if (entry.id().term() > term) {
      term = entry.id().term();
      markTakeover(state);
    }
    if (entry.command() instanceof Command.ExpireSessions it) {
      requireWithin(it.sessions().size(), Batch.SESSIONS_EXPIRED, "full batch of expiries");
    } else if (entry.command() instanceof Command.EndHolds it) {
      requireWithin(it.holds().size(), Batch.HOLDS_ENDED, "full batch of timed holds");
    } else if (entry.result() instanceof CommandResult.LimitExceeded refusal
        && refusal.field().equals(Limit.STATE_BYTES.field())) {
      world.coverage().mark("sizes: refused by a full state");
      if (state.capacity().counts().bytes() < sizes.machine().stateBytesMax() / 2) {
        world.violate(
            CHECK,
            "%s gets %s in a state of %s"
                .formatted(entry.command(), refusal, state.capacity().counts()));
      }
    }
  }

  private void markTakeover(LockStateMachine state) {
    MachineCounts counts = state.capacity().counts();
    markIf(counts.sessions() > sizes.of(Batch.SESSIONS_ADOPTED), "sessions adopted in slices");
    markIf(
        state.timers().timedHolds().size() + counts.waits() > sizes.of(Batch.TIMERS_READ),
        "timers read in slices");
  }

  private void requireWithin(int count, Batch batch, String path) {
    markIf(count == sizes.of(batch), path);
    if (count > sizes.of(batch)) {
      world.violate(
          CHECK,
          "a command has %d of %s, where %d are allowed".formatted(count, batch, sizes.of(batch)));
    }
  }

  @Override
  public void restored(ServicePeer peer, EntryId last) {
    markIf(
        peer.machine().capacity().counts().locks() > sizes.machine().restoreRecordsMax(),
        "snapshot restored in slices");
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    Request request = exchange.request();
    long lowest = Responses.acknowledgedBy(request);
    if (lowest > 0 && request.requestId() instanceof RequestId.Sequence id) {
      markIf(
          id.number() - lowest >= exchange.client().windows().requests(),
          "more open requests than the window");
    }
  }
}
