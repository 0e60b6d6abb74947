package io.holdfast.chaos.sim.plan;

import io.holdfast.client.spi.ClientRuntime.Windows;
import io.holdfast.locks.MachineSizes;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The sizes that are fixed in production, where only thousands of clients reach them. Some runs
 * draw them so small that a few clients do.
 *
 * @param batches those that differ from the defaults
 * @param requestsInFlightMax what the peers allow each connection
 */
public record Sizes(
    Map<Batch, Integer> batches, MachineSizes machine, Windows windows, int requestsInFlightMax)
    implements Batch.Sizes {
  public static final Sizes PRODUCTION =
      new Sizes(
          Map.of(),
          MachineSizes.DEFAULT,
          Windows.DEFAULT,
          PeerServiceSettings.Told.DEFAULT.requestsInFlightMax());

  private static final double SMALL_SHARE = 0.3;
  private static final double SMALL_STATE_SHARE = 0.15;

  /** Of the requests in flight, a client reserves this many for the upkeep of its sessions. */
  private static final int RESERVED_IN_FLIGHT = 8;

  /**
   * @param mayFillState whether the run's checks expect a full state
   */
  public static Sizes draw(RandomGenerator random, boolean mayFillState) {
    Map<Batch, Integer> batches = new EnumMap<>(Batch.class);
    int restoreRecords = MachineSizes.DEFAULT.restoreRecordsMax();
    if (SeededRandom.chance(random, SMALL_SHARE)) {
      for (Batch batch : Batch.values()) {
        batches.put(batch, smallOr(batch.defaultSize(), random));
      }
      restoreRecords = smallOr(restoreRecords, random);
    }
    Windows windows = Windows.DEFAULT;
    int inFlight = PRODUCTION.requestsInFlightMax;
    if (SeededRandom.chance(random, SMALL_SHARE)) {
      windows =
          new Windows(smallOr(windows.requests(), random), smallOr(windows.watchEvents(), random));
      inFlight = random.nextInt(3) == 0 ? RESERVED_IN_FLIGHT + 2 + random.nextInt(3) : inFlight;
    }
    long stateBytes =
        SeededRandom.chance(random, SMALL_STATE_SHARE) && mayFillState
            ? SeededRandom.oneOf(random, 12L, 16L, 24L) << 10
            : MachineSizes.DEFAULT.stateBytesMax();
    return new Sizes(
        Collections.unmodifiableMap(batches),
        new MachineSizes(stateBytes, restoreRecords),
        windows,
        inFlight);
  }

  private static int smallOr(int usual, RandomGenerator random) {
    return SeededRandom.oneOf(random, 1, 1, 2, 4, usual);
  }

  @Override
  public int of(Batch batch) {
    return batches.getOrDefault(batch, batch.defaultSize());
  }

  /** Whether the clients can fill the state. */
  public boolean hasSmallState() {
    return machine.stateBytesMax() < MachineSizes.DEFAULT.stateBytesMax();
  }
}
