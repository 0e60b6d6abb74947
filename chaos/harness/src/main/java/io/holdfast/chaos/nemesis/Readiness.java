package io.holdfast.chaos.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Waits for peers that are starting. */
public final class Readiness {
  private static final long PROBE_MILLIS = 100;
  private static final long MOMENT_MILLIS = 5;
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(90);

  private Readiness() {}

  /**
   * Waits until a peer serves.
   *
   * @return whether it does within the time
   */
  public static boolean await(ClusterUnderTest cluster, int peer, long millisMax)
      throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    while (!cluster.isReady(peer)) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
    }
    return true;
  }

  /** A condition that may need I/O. */
  @FunctionalInterface
  public interface Probe<T> {
    Optional<T> look() throws IOException, InterruptedException;
  }

  /** Probes in quick succession, to catch a short moment; empty after the timeout. */
  public static <T> Optional<T> catchMoment(Duration timeout, Probe<T> probe)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Optional<T> found = probe.look();
    while (found.isEmpty() && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(MOMENT_MILLIS);
      found = probe.look();
    }
    return found;
  }

  /** The leader, as soon as there is one. */
  public static int leader(ClusterUnderTest cluster) throws IOException, InterruptedException {
    return catchMoment(LEADER_TIMEOUT, cluster::leader)
        .orElseThrow(
            () ->
                new IOException("no peer was leader within " + LEADER_TIMEOUT.toSeconds() + " s"));
  }
}
