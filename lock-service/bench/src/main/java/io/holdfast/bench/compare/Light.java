package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.LightLoad;
import io.holdfast.bench.worker.Measured;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The part {@code light}. The load leaves the machine nearly idle, so all systems get it during the
 * same minutes.
 */
final class Light {
  private static final String TITLE = "Acquire latency at ten requests a second, on a new cluster";

  /** All systems have the same timetable, so without a shift their acquires would coincide. */
  private static final int SHIFT_SECONDS = 2;

  private Light() {}

  static void measure(Turns turns, List<Contender> systems) {
    Map<Contender, WorkerProcess.Pending<List<Measured>>> loads = new LinkedHashMap<>();
    for (Contender system : systems) {
      int delay = SHIFT_SECONDS * loads.size();
      turns.attempt(
          system,
          worker -> loads.put(system, worker.begin(it -> LightLoad.measure(it.system(), delay))));
    }
    loads.forEach(
        (system, load) ->
            turns.attempt(
                system,
                worker -> {
                  int minute = 0;
                  for (Measured measured : load.await()) {
                    String title = "minute " + ++minute;
                    boolean ours = system.equals(Contender.HOLDFAST);
                    turns.sample(
                        new Samples.Row(TITLE, title, worker.version(), ours),
                        figures(Turns.faultless(measured)));
                  }
                }));
  }

  private static List<Figure> figures(Measured minute) {
    return List.of(
        Figure.of("p50 ms", minute.percentileMillis(50)),
        Figure.of("p99 ms", minute.percentileMillis(99)),
        Figure.of(
            "server CPU ms/s", Math.rint(minute.serverCpuSeconds() * 1e3 / minute.seconds())));
  }
}
