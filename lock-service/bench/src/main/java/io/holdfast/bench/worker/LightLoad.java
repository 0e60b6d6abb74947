package io.holdfast.bench.worker;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Ten requests a second, which is the load of most clusters. */
public final class LightLoad {
  private static final int MINUTES = 3;
  private static final int PAIRS_PER_SECOND = 5;
  private static final int CLIENTS = 4;

  private LightLoad() {}

  /**
   * Returns the measurements of each minute.
   *
   * @param delaySeconds before the load begins
   */
  public static List<Measured> measure(LockSystem system, int delaySeconds) throws Exception {
    TimeUnit.SECONDS.sleep(delaySeconds);
    List<Measured> minutes = new ArrayList<>();
    try (ArrivalLoad load = new ArrivalLoad(system, CLIENTS, "compare/light/")) {
      while (minutes.size() < MINUTES) {
        minutes.add(load.measure(PAIRS_PER_SECOND, () -> TimeUnit.MINUTES.sleep(1)).measured());
      }
    }
    return minutes;
  }
}
