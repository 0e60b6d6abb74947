package io.holdfast.chaos.run;

import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Waits for the peers that a cluster has given up. They may pass the probe 'ready' for minutes
 * before they are members again, and their clients hang meanwhile. No descriptor promises how soon
 * they rejoin, so the wait is outside the history, and is not judged. For one thread at a time.
 */
final class Rejoining {
  static final long WAIT_MILLIS_MAX = 600_000;

  /** A driver's call may never return. */
  private static final long ATTEMPT_MILLIS_MAX = 20_000;

  private static final long PAUSE_MILLIS = 1_000;
  private static final Duration WAIT = Duration.ofSeconds(2);

  private final RunClock clock;
  private final Load load;

  /** A driver may be unable to use a single peer, so only those that once granted are awaited. */
  private final Set<Integer> awaited = new TreeSet<>();

  private int clients;

  Rejoining(RunClock clock, Load load) {
    this.clock = clock;
    this.load = load;
  }

  /** Call it before the first fault, and only if the driver can stay at one peer. */
  void watch(List<Integer> peers) throws InterruptedException {
    awaited.addAll(granting(peers));
  }

  /** Waits until each of those peers grants a lock again. */
  void await(BooleanSupplier stopped) throws InterruptedException {
    long endMillis = clock.nowMillis() + WAIT_MILLIS_MAX;
    Set<Integer> missing = new TreeSet<>(awaited);
    missing.removeAll(granting(missing));
    if (!missing.isEmpty()) {
      clock.say("waiting for peers " + missing + " to grant locks again");
    }
    while (!missing.isEmpty() && !stopped.getAsBoolean() && clock.nowMillis() < endMillis) {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      missing.removeAll(granting(missing));
    }
    if (awaited.removeAll(missing)) {
      clock.say("peers " + missing + " still grant no locks");
    }
  }

  private Set<Integer> granting(Collection<Integer> peers) throws InterruptedException {
    Set<Integer> granted = ConcurrentHashMap.newKeySet();
    boolean unused =
        clock
            .environment()
            .await(
                () ->
                    CompletableFuture.allOf(
                        peers.stream()
                            .map(it -> ask(it, granted))
                            .toArray(CompletableFuture[]::new)),
                ATTEMPT_MILLIS_MAX);
    return Set.copyOf(granted);
  }

  private CompletableFuture<Void> ask(int peer, Set<Integer> granted) {
    String name = "rejoining/" + ++clients;
    LockDriver driver =
        clock
            .environment()
            .newPinned(peer, new ClientOptions(name, load.sessionTtl(), load.requestTimeout()));
    return driver
        .acquire(LockRequest.exclusive(name, name, WAIT))
        .thenCompose(hold -> hold.orElseThrow().release())
        .thenRun(() -> granted.add(peer))
        .exceptionally(refused -> null)
        .thenCompose(done -> driver.close())
        .exceptionally(failure -> null);
  }
}
