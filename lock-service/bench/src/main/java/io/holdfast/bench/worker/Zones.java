package io.holdfast.bench.worker;

import java.io.IOException;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Carries out the orders that concern the delays between a system's members. */
public final class Zones {
  /** How long the clients run before the near follower fails. */
  private static final long FAILURE_LEAD_MILLIS = 200;

  private final LockSystem system;
  private int nearFollower = -1;

  Zones(LockSystem system) {
    this.system = system;
  }

  /** By how much the messages between members were delayed, one way. */
  public record Delay(long p50Micros, long p99Micros) implements Serializable {}

  /** Gives all links this delay, and forgets the delays that were achieved so far. */
  public void arrange(Duration delay) throws IOException {
    system.proxy().setDelay(delay);
    forgetDelays();
  }

  /** The same, with a shorter delay between the leader and one follower. */
  public void arrange(Duration delay, Duration nearDelay) throws Exception {
    int leader = system.leader();
    List<Long> pids = system.memberPids();
    nearFollower = (leader + 1) % pids.size();
    Map<Integer, Long> near =
        Map.of(leader, pids.get(leader), nearFollower, pids.get(nearFollower));
    system.proxy().setDelays(delay, nearDelay, near);
    forgetDelays();
  }

  private void forgetDelays() {
    system.proxy().takeNearDelays();
    system.proxy().takeDelays();
  }

  /** The delay since the last call or arrangement, of the near link or of all others. */
  public Delay takeDelay(boolean near) throws IOException {
    Histogram micros = near ? system.proxy().takeNearDelays() : system.proxy().takeDelays();
    if (micros.getTotalCount() == 0) {
      throw new IOException("no message between the members passed through the proxy");
    }
    return new Delay(micros.getValueAtPercentile(50), micros.getValueAtPercentile(99));
  }

  /** Stops the near follower, which is then as silent as a failed zone, and kills it in the end. */
  Measured whileTheNearFollowerFails(ArrivalLoad load, int perSecond, int seconds)
      throws Exception {
    String pid = String.valueOf(system.memberPids().get(nearFollower));
    ProcessBuilder stop = new ProcessBuilder("sh", "-c", "kill -s STOP \"$0\"", pid);
    Windows.Activity failure =
        () -> {
          TimeUnit.MILLISECONDS.sleep(FAILURE_LEAD_MILLIS);
          if (stop.start().waitFor() != 0) {
            throw new IOException("SIGSTOP could not be sent to the near follower");
          }
          TimeUnit.SECONDS.sleep(seconds);
        };
    try {
      return load.measure(perSecond, failure).measured();
    } finally {
      system.kill(nearFollower);
    }
  }
}
