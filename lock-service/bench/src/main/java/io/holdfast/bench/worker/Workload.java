package io.holdfast.bench.worker;

import java.io.Serializable;
import java.util.concurrent.TimeUnit;

/** What the clients of a system do during one turn. */
public sealed interface Workload extends Serializable {
  /**
   * Warms up, then measures.
   *
   * @param extra most seconds that are added to replace disturbed ones
   */
  Measured measure(Worker worker, int warmUp, int seconds, int extra) throws Exception;

  /** A closed loop. */
  record Pairs(int clients, int locks, String prefix, boolean cached) implements Workload {
    @Override
    public Measured measure(Worker worker, int warmUp, int seconds, int extra) throws Exception {
      try (LockLoad load = new LockLoad(worker.system(), clients, locks, prefix, cached)) {
        return load.measure(warmUp, seconds, extra);
      }
    }
  }

  /**
   * An open loop, of which no second is left out.
   *
   * @param nearFails whether the near follower fails meanwhile
   */
  record Arrivals(int perSecond, int clients, String prefix, boolean nearFails)
      implements Workload {
    /** Enough for every system on loopback. */
    public static final int CLIENTS = 64;

    @Override
    public Measured measure(Worker worker, int warmUp, int seconds, int extra) throws Exception {
      try (ArrivalLoad load = new ArrivalLoad(worker.system(), clients, prefix)) {
        if (warmUp > 0) {
          load.measure(perSecond, () -> TimeUnit.SECONDS.sleep(warmUp));
        }
        if (nearFails) {
          return worker.zones().whileTheNearFollowerFails(load, perSecond, seconds);
        }
        return load.measure(perSecond, () -> TimeUnit.SECONDS.sleep(seconds)).measured();
      }
    }
  }

  /**
   * Two clients that pass locks to each other.
   *
   * @param recall whether the first one has the lock only in its cache
   */
  record HandOver(boolean recall, String prefix) implements Workload {
    @Override
    public Measured measure(Worker worker, int warmUp, int seconds, int extra) throws Exception {
      return HandOvers.measure(worker.system(), this, warmUp, seconds, extra);
    }
  }
}
