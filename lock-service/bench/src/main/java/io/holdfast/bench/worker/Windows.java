package io.holdfast.bench.worker;

import io.holdfast.cli.cluster.ProcessCpu;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Measures in windows of one second and keeps those in which nothing else ran on the machine.
 * Otherwise the measured system would pay for its neighbours.
 */
record Windows(Recorder latencies, Supplier<List<Long>> members) {
  /** Cores that others may keep busy in a window that counts as quiet. */
  static final double OTHERS_CORES_MAX = 0.3;

  /** What happens during a measurement. */
  interface Activity {
    void run() throws Exception;
  }

  /** Waits for this many quiet windows, but for at most {@code extra} windows more. */
  Measured measure(int wanted, int extra) throws IOException, InterruptedException {
    List<Measured> windows = new ArrayList<>();
    int quiet = 0;
    Sample before = sample();
    while (quiet < wanted && windows.size() < wanted + extra) {
      TimeUnit.NANOSECONDS.sleep(before.nanos() + TimeUnit.SECONDS.toNanos(1) - System.nanoTime());
      Sample after = sample();
      Measured window = between(before, after);
      windows.add(window);
      if (window.otherCores() < OTHERS_CORES_MAX) {
        quiet++;
      }
      before = after;
    }
    return quietest(windows, wanted);
  }

  /** One window for as long as the activity runs, however busy the machine is. */
  Measured around(Activity activity) throws Exception {
    Sample before = sample();
    activity.run();
    return Measured.nothing().plus(between(before, sample()));
  }

  static Measured quietest(List<Measured> windows, int wanted) {
    return windows.stream()
        .sorted(Comparator.comparingDouble(Measured::otherCores))
        .limit(wanted)
        .reduce(Measured.nothing(), Measured::plus);
  }

  /**
   * @param latencies since the previous sample
   */
  private record Sample(
      long nanos, Histogram latencies, double members, double driver, double machine) {}

  /** Reads clock and histogram together: busy clients can keep this thread from running. */
  private Sample sample() throws IOException {
    return new Sample(
        System.nanoTime(),
        latencies.getIntervalHistogram(),
        ProcessCpu.secondsOf(members.get()),
        ProcessCpu.secondsOf(ProcessHandle.current().pid()),
        ProcessCpu.machineSeconds());
  }

  private static Measured between(Sample before, Sample after) {
    double members = after.members() - before.members();
    double driver = after.driver() - before.driver();
    double machine = after.machine() - before.machine();
    return new Measured(
        (after.nanos() - before.nanos()) / 1e9,
        after.latencies().getTotalCount(),
        after.latencies(),
        members,
        driver,
        Math.max(0, machine - members - driver),
        0,
        "",
        0);
  }
}
