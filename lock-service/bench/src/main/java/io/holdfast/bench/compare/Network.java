package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Workload;
import io.holdfast.bench.worker.Zones;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * The delays between a system's members, each way.
 *
 * @param nearMicros between the leader and one follower, unless the network is even
 */
record Network(Kind kind, long delayMicros, long nearMicros) implements Serializable {
  private static final int ARRIVAL_CLIENTS_MAX = 2_048;

  /** Free clients last for pairs of this many round trips. No system needs as many. */
  private static final int ROUND_TRIPS_PER_PAIR_MAX = 5;

  /** The three uneven kinds follow each other in one cluster. */
  enum Kind {
    EVEN,
    UNEVEN,
    NEAR_FAILING,
    NEAR_FAILED
  }

  static Network even(long delayMicros) {
    return new Network(Kind.EVEN, delayMicros, delayMicros);
  }

  /** Whether a commit needs only the near follower. */
  boolean isMajorityNear(int peers) {
    return kind == Kind.UNEVEN && peers / 2 == 1;
  }

  /** Whether a round leaves the cluster as it found it, so that another one can follow. */
  boolean isRepeatable() {
    return switch (kind) {
      case EVEN, UNEVEN, NEAR_FAILED -> true;
      case NEAR_FAILING -> false;
    };
  }

  /** Gives a worker's system this network. */
  void arrange(Zones zones) throws Exception {
    Duration delay = Duration.of(delayMicros, ChronoUnit.MICROS);
    if (kind == Kind.UNEVEN || kind == Kind.NEAR_FAILING) {
      zones.arrange(delay, Duration.of(nearMicros, ChronoUnit.MICROS));
    } else {
      zones.arrange(delay);
    }
  }

  /** A load as it runs and is recorded in this network. */
  Load apply(Load load) {
    Workload workload = load.workload();
    if (workload instanceof Workload.Arrivals plain) {
      long busy = delayMicros * 2 * ROUND_TRIPS_PER_PAIR_MAX * plain.perSecond() / 1_000_000;
      int clients = (int) Math.min(plain.clients() + busy, ARRIVAL_CLIENTS_MAX);
      workload =
          new Workload.Arrivals(
              plain.perSecond(), clients, plain.prefix(), kind == Kind.NEAR_FAILING);
    }
    return new Load.Named(id() + "/" + load, title() + ", " + load.title(), workload);
  }

  private String id() {
    String far = millis(delayMicros) + "ms";
    String uneven = far + "-near-" + millis(nearMicros) + "ms";
    return switch (kind) {
      case EVEN -> far;
      case UNEVEN -> uneven;
      case NEAR_FAILING -> uneven + "-failing";
      case NEAR_FAILED -> uneven + "-failed";
    };
  }

  String title() {
    String far = millis(delayMicros) + " ms";
    return switch (kind) {
      case EVEN -> far;
      case UNEVEN -> far + ", one follower at " + millis(nearMicros) + " ms";
      case NEAR_FAILING -> far + ", while the near follower fails";
      case NEAR_FAILED -> far + ", without the near follower";
    };
  }

  private static String millis(long micros) {
    return BigDecimal.valueOf(micros, 3).stripTrailingZeros().toPlainString();
  }
}
