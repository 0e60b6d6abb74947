package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Publisher;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;

/**
 * A healthy majority serves within a few election timeouts, whatever the others do and whatever
 * came before. A lease holder sends keep-alives and writes to the healthy peers in turn. Within the
 * bound after one was sent, it or a later one must succeed. That entries are applied proves
 * nothing: behind a growing backlog they are, while every answer is late.
 */
public final class MajorityCheck {
  public static final String NAME = "majority";

  private static final long MILLI = 1_000_000;

  private final SimWorld world;
  private final Cluster cluster;
  private final Publisher holder;
  private final long everyNanos;
  private final long boundNanos;
  private List<ServicePeer> healthy = List.of();
  private long renewedNanos;
  private long writtenNanos;
  private int probes;

  public MajorityCheck(SimWorld world, Cluster cluster, Timing timing, Publisher holder) {
    this(world, cluster, holder, timing.electionTimeoutMinMillis(), boundMillis(timing));
  }

  /**
   * @param everyMillis the interval of the keep-alives and writes
   */
  public MajorityCheck(
      SimWorld world, Cluster cluster, Publisher holder, long everyMillis, long boundMillis) {
    this.world = world;
    this.cluster = cluster;
    this.holder = holder;
    everyNanos = everyMillis * MILLI;
    boundNanos = boundMillis * MILLI;
  }

  /** Twice the time to notice a stall, and four elections for split votes. */
  public static long boundMillis(Timing timing) {
    return 2 * timing.silenceNanos() / MILLI + 4 * timing.electionTimeoutMaxMillis();
  }

  /** Begins with all peers healthy. The holder has its lock. */
  public void start() {
    failing(List.of());
    probe();
  }

  /** From now on only this minority has faults. The bound starts again. */
  public void failing(List<ServicePeer> minority) {
    healthy = cluster.peers().stream().filter(it -> !minority.contains(it)).toList();
    renewedNanos = world.now();
    writtenNanos = world.now();
  }

  private void probe() {
    long now = world.now();
    if (now - renewedNanos > boundNanos) {
      violate("renew no session");
    } else if (now - writtenNanos > boundNanos) {
      violate("answer no recent write");
    }
    ServicePeer at = healthy.get(probes++ % healthy.size());
    holder.renew(at, () -> renewedNanos = Math.max(renewedNanos, now));
    holder.publish(at, 1, () -> writtenNanos = Math.max(writtenNanos, now));
    world.after(everyNanos, this::probe);
  }

  private void violate(String what) {
    world.violate(
        NAME,
        "the healthy peers %s %s for %d ms"
            .formatted(healthy.stream().map(ServicePeer::id).toList(), what, boundNanos / MILLI));
  }
}
