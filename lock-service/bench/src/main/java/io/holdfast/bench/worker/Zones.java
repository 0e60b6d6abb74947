package io.holdfast.bench.worker;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Carries out the orders that concern the delays between a system's members. */
final class Zones {
  /** How long the clients run before the near follower fails. */
  private static final long FAILURE_LEAD_MILLIS = 200;

  private final LockSystem system;
  private int nearFollower = -1;

  Zones(LockSystem system) {
    this.system = system;
  }

  /** Sets the delay of all links, and perhaps a shorter one between the leader and a follower. */
  Line arrange(Line order) throws Exception {
    Duration delay = micros(order, "delay");
    if (order.values().containsKey("near")) {
      int leader = system.leader();
      List<Long> pids = system.memberPids();
      nearFollower = (leader + 1) % pids.size();
      Map<Integer, Long> near =
          Map.of(leader, pids.get(leader), nearFollower, pids.get(nearFollower));
      system.proxy().setDelays(delay, micros(order, "near"), near);
    } else {
      system.proxy().setDelay(delay);
    }
    return Line.of("arranged");
  }

  private static Duration micros(Line order, String name) {
    return Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(order.number(name)));
  }

  /** The delays since the last such order, of the near link or of all others. */
  Line takeDelays(Line order) {
    Histogram near = system.proxy().takeNearDelays();
    Histogram usual = system.takePeerDelays();
    Histogram micros = Boolean.parseBoolean(order.text("near")) ? near : usual;
    return Line.of("delay")
        .with("messages", micros.getTotalCount())
        .with("p50", micros.getValueAtPercentile(50))
        .with("p99", micros.getValueAtPercentile(99));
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
