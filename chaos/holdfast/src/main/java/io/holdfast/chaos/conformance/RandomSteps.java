package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.Force;
import io.holdfast.client.Lease;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * What an application, its rivals, an administrator and the network do to one client, on a few
 * contended locks. Each step draws the same numbers whatever the outcomes of earlier steps.
 */
final class RandomSteps {
  private static final int LOCKS = 4;
  private static final int SEMAPHORE_LIMIT = 3;
  private static final List<Long> WAITS_MILLIS = List.of(0L, 0L, 30L, 300L, NO_BOUND);
  private static final int PAUSE_MILLIS_MAX = 10;

  private enum Step {
    ACQUIRE(9),
    CAMPAIGN(1),
    RELEASE(8),
    CANCEL(2),
    READ(1),
    OBSERVE(2),
    END_OBSERVATION(1),
    RIVAL_ACQUIRES(1),
    RIVALS_RELEASE(1),
    FORCE_RELEASE(3),
    DISCONNECT(1),
    DROP_GRANT(1),
    DROP_CONFIRMATION(1),
    DROP_REVOCATION(1);

    private final int weight;

    Step(int weight) {
      this.weight = weight;
    }
  }

  private static final List<Step> WEIGHTED =
      Stream.of(Step.values()).flatMap(it -> Collections.nCopies(it.weight, it).stream()).toList();

  /** Work that may block. */
  @FunctionalInterface
  interface Work {
    void run() throws InterruptedException;
  }

  private final Stage stage;
  private final StrictPeer peer;
  private final Client client;
  private final Ledger ledger;
  private final SplittableRandom random;
  private final List<Lease> rivals = new ArrayList<>();
  private boolean partitioned;

  RandomSteps(Stage stage, StrictPeer peer, Client client, Ledger ledger, SplittableRandom random) {
    this.stage = stage;
    this.peer = peer;
    this.client = client;
    this.ledger = ledger;
    this.random = random;
  }

  /** Calls overlap: each is awaited for a few milliseconds at most. */
  void take(int count) throws InterruptedException {
    for (int taken = 0; taken < count; taken++) {
      SplittableRandom draws = random.split();
      long pauseMillis = draws.nextInt(PAUSE_MILLIS_MAX + 1);
      Optional<Call> call = perform(pick(WEIGHTED, draws).orElseThrow(), draws);
      if (call.isPresent()) {
        call.get().awaitBriefly(pauseMillis);
      }
    }
  }

  private Optional<Call> perform(Step step, SplittableRandom draws) throws InterruptedException {
    String lock = stage.lock() + "/lock-" + draws.nextInt(LOCKS);
    String election = stage.lock() + "/election-" + draws.nextInt(LOCKS);
    return switch (step) {
      case ACQUIRE -> Optional.of(ledger.acquiring(client.send(acquiring(lock, draws))));
      case CAMPAIGN -> ifOffered("election", election).map(client::campaign).map(ledger::acquiring);
      case RELEASE -> {
        Optional<Call> lease = pick(ledger.leases(), draws);
        yield lease.isEmpty() ? lease : Optional.of(ledger.release(lease.get()));
      }
      case CANCEL -> pick(ledger.waits(), draws).map(Call::cancel);
      case READ ->
          ifOffered("read", lock).map(it -> client.send(client.own("read").put("lock", it)));
      case OBSERVE -> ifOffered("observe", election).map(client::observe).map(ledger::observing);
      case END_OBSERVATION -> pick(ledger.observations(), draws).map(Call::cancel);
      case RIVAL_ACQUIRES -> outside(() -> rival(draws.nextBoolean() ? lock : election));
      case RIVALS_RELEASE -> outside(this::dismissRivals);
      case FORCE_RELEASE -> outside(() -> forceRelease(draws));
      case DISCONNECT -> outside(client.wire()::disconnect);
      case DROP_GRANT -> outside(() -> drop("granted"));
      case DROP_CONFIRMATION -> outside(() -> drop("released"));
      case DROP_REVOCATION ->
          outside(
              () -> {
                drop("revoked");
                forceRelease(draws);
              });
    };
  }

  private ObjectNode acquiring(String lock, SplittableRandom draws) {
    ObjectNode acquire = client.acquiring(lock, pick(WAITS_MILLIS, draws).orElseThrow());
    int form = draws.nextInt(5);
    if (form == 0 && stage.subject().offers("shared")) {
      acquire.put("mode", "shared");
    } else if (form == 1 && stage.subject().offers("semaphore")) {
      acquire
          .put("lock", stage.lock() + "/semaphore")
          .put("mode", "semaphore")
          .put("limit", SEMAPHORE_LIMIT)
          .put("permits", 1);
    } else if (form == 2 && stage.subject().offers("cached")) {
      acquire.put("cached", true);
    }
    return acquire.put("scoped", draws.nextBoolean() && stage.subject().offers("scoped"));
  }

  private void forceRelease(SplittableRandom draws) throws InterruptedException {
    Optional<Call> lease = pick(ledger.leases(), draws);
    if (lease.isPresent()) {
      peer.witness().forceRelease(lease.get().lock(), Force.ALL.now());
    }
  }

  private void drop(String result) {
    if (!partitioned) {
      client.wire().drop(result, false);
    }
  }

  /** Nothing passes the wire during the work. */
  void partitioned(Work work) throws InterruptedException {
    partitioned = true;
    client.wire().refuse();
    work.run();
    partitioned = false;
  }

  /** Another client tries the lock; returns whether it got it. */
  boolean rival(String lock) throws InterruptedException {
    if (peer.isLowOnDisk()) {
      return false;
    }
    DistributedLock theirs = peer.witness().lock(lock).owner(Convergence.RIVAL).forAnotherThread();
    Optional<Lease> lease =
        (lock.endsWith("/semaphore") ? theirs.semaphore(SEMAPHORE_LIMIT, SEMAPHORE_LIMIT) : theirs)
            .tryAcquire();
    lease.ifPresent(rivals::add);
    return lease.isPresent();
  }

  void dismissRivals() {
    rivals.forEach(Lease::close);
    rivals.clear();
  }

  private Optional<String> ifOffered(String feature, String lock) {
    return stage.subject().offers(feature) ? Optional.of(lock) : Optional.empty();
  }

  private static Optional<Call> outside(Work work) throws InterruptedException {
    work.run();
    return Optional.empty();
  }

  private static <T> Optional<T> pick(List<T> among, SplittableRandom draws) {
    int drawn = draws.nextInt(Integer.MAX_VALUE);
    return among.isEmpty() ? Optional.empty() : Optional.of(among.get(drawn % among.size()));
  }
}
