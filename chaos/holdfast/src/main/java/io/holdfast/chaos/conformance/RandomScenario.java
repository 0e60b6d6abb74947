package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;
import static io.holdfast.chaos.conformance.StrictPeer.ACQUIRE_AND_READ;

import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.client.Force;
import io.holdfast.client.LockInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One client meets every fault once, in the middle of {@link RandomSteps}. After each fault, its
 * leases and the service's holds must converge. The seed fixes the order of faults and steps, but
 * not their timing.
 */
final class RandomScenario {
  static final String NAME = "random";

  /** Of a quick run: one with a long TTL and one with a short one. */
  static final int SEEDS = 2;

  /** So long that an expiry seldom frees what the client has forgotten. */
  private static final Duration LONG_TTL = Duration.ofSeconds(12);

  private static final Duration SHORT_TTL = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int STEPS_BEFORE_FAULT = 10;
  private static final int STEPS_DURING_FAULT = 15;

  private enum Fault {
    TOKEN_REMOVED,
    TOKEN_REPLACED,
    PERMISSION_REMOVED,
    DISK_LOW,
    QUEUE_FULL,
    SESSIONS_USED_UP,
    SHARED_SESSION,
    PARTITION
  }

  @FunctionalInterface
  private interface Action {
    void run() throws IOException, InterruptedException;
  }

  @FunctionalInterface
  private interface Provocation {
    void run() throws InterruptedException;
  }

  private final Stage stage;
  private final StrictPeer peer;
  private final boolean shortTtl;
  private final Client client;
  private final Ledger ledger;
  private final RandomSteps steps;
  private final SplittableRandom random;
  private String token;
  private int names;

  static Scenario of(long seed) {
    return Scenario.ofVersion2(NAME, stage -> new RandomScenario(stage, seed).play(), "token")
        .using(Set.of("shared", "semaphore", "election", "read", "scoped", "observe", "setToken"));
  }

  private RandomScenario(Stage stage, long seed) throws IOException, InterruptedException {
    this.stage = stage;
    peer = stage.peers().strict().reset();
    token = peer.token();
    shortTtl = seed % 2 == 0;
    client = peer.client(stage, shortTtl ? SHORT_TTL : LONG_TTL, TIMEOUT);
    ledger = new Ledger(peer);
    random = new SplittableRandom(seed);
    steps = new RandomSteps(stage, peer, client, ledger, random.split());
  }

  private void play() throws IOException, InterruptedException {
    try {
      meetEveryFault();
    } finally {
      steps.dismissRivals();
    }
  }

  private void meetEveryFault() throws IOException, InterruptedException {
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    while (!faults.isEmpty()) {
      Fault fault = faults.remove(random.nextInt(faults.size()));
      try {
        steps.take(STEPS_BEFORE_FAULT);
        scriptOf(fault).run();
        client.wire().heal();
        ledger.awaitConvergence();
      } catch (Violation violation) {
        throw violation.during(
            "after the fault " + fault.name().toLowerCase(Locale.ROOT).replace('_', '-'));
      }
    }
    try {
      finish();
    } catch (Violation violation) {
      throw violation.during("at the end");
    }
  }

  private Action scriptOf(Fault fault) {
    return switch (fault) {
      case TOKEN_REMOVED -> () -> refuseCredentials("other", ACQUIRE_AND_READ, "unauthorized");
      case TOKEN_REPLACED -> this::replaceToken;
      case PERMISSION_REMOVED -> () -> refuseCredentials(token, List.of("read"), "forbidden");
      case DISK_LOW -> this::lowDisk;
      case QUEUE_FULL -> this::fillQueue;
      case SESSIONS_USED_UP -> this::useUpSessions;
      case SHARED_SESSION -> this::shareSession;
      case PARTITION -> this::partition;
    };
  }

  private void refuseCredentials(String admitted, List<String> allowed, String error)
      throws IOException, InterruptedException {
    stepsWithout(admitted, allowed, error);
    peer.admit(token, ACQUIRE_AND_READ);
  }

  /** The client gets the new token only after the old one has been refused. */
  private void replaceToken() throws IOException, InterruptedException {
    if (stage.subject().offers("setToken")) {
      token = token + "-next";
      stepsWithout(token, ACQUIRE_AND_READ, "unauthorized");
      client.send(client.own("setToken").put("token", token)).answer();
    }
  }

  /** One release is certain to meet the refusal. */
  private void stepsWithout(String admitted, List<String> allowed, String error)
      throws IOException, InterruptedException {
    Call lease = freshLease();
    peer.admit(admitted, allowed);
    client.wire().disconnect();
    ledger.release(lease);
    steps.take(STEPS_DURING_FAULT);
    awaitRefusal('"' + error + '"', () -> {});
  }

  private void lowDisk() throws IOException, InterruptedException {
    peer.lowOnDisk(true);
    steps.take(STEPS_DURING_FAULT);
    awaitRefusal(StrictPeer.DISK_FULL, () -> {});
    peer.lowOnDisk(false);
  }

  private void fillQueue() throws InterruptedException {
    String lock = freshName();
    steps.rival(lock);
    Provocation fill =
        () -> {
          for (int sent = 0; sent <= StrictPeer.WAITERS_PER_LOCK; sent++) {
            ledger.acquiring(client.send(client.acquiring(lock, NO_BOUND)));
          }
        };
    fill.run();
    steps.take(STEPS_DURING_FAULT);
    awaitRefusal("\"limit-exceeded\"", fill);
    ledger.waits().stream().filter(wait -> wait.lock().equals(lock)).forEach(Call::cancel);
  }

  private void useUpSessions() throws InterruptedException {
    // The client may take the place of its ended session first, so this is repeated.
    Provocation crowdOut =
        () -> {
          peer.useUpSessions();
          client.wire().disconnect();
          peer.endTestedSessions();
          peer.useUpSessions();
        };
    client.wire().refuse();
    crowdOut.run();
    client.wire().heal();
    steps.take(STEPS_DURING_FAULT);
    awaitRefusal("\"limit-exceeded\"", crowdOut);
    peer.freeSessions();
  }

  /** The client sees a job's hold when it attaches its session to the next connection. */
  private void shareSession() throws InterruptedException {
    String lock = freshName();
    AtomicLong session = new AtomicLong();
    Stage.await(
        () -> {
          List<LockInfo.Holder> own = peer.witness().reads().lock(freshLease().lock()).holders();
          session.set(own.isEmpty() ? 0 : own.get(0).session());
          return !own.isEmpty() && peer.acquireInSession(lock, session.get(), token);
        },
        "the client keeps no session");
    client.wire().disconnect();
    steps.take(STEPS_DURING_FAULT);
    freshLease();
    Violation.require(
        !peer.witness().reads().lock(lock).holders().isEmpty() || !peer.isLiving(session.get()),
        "the client released a hold that someone else took in its session");
    peer.witness().forceRelease(lock, Force.ALL.now());
  }

  /** Outlasts the request timeout, or the session if its TTL is short. */
  private void partition() throws InterruptedException {
    Call released = freshLease();
    Call kept = freshLease();
    steps.partitioned(
        () -> {
          Call release = ledger.release(released);
          steps.take(STEPS_DURING_FAULT);
          release.failure();
          Stage.await(
              () -> !shortTtl || kept.remainingMillis() == 0, "a lease outlasted a partition");
        });
  }

  /**
   * A fault counts only if the client was seen to meet it.
   *
   * @param provoke precedes each try of a free lock
   */
  private void awaitRefusal(String text, Provocation provoke) throws InterruptedException {
    AtomicBoolean refused = client.wire().listenFor(text);
    List<Call> probes = new ArrayList<>();
    Stage.await(
        () -> {
          if (refused.get()) {
            return Optional.empty();
          }
          if (probes.stream().noneMatch(Call::isPending)) {
            provoke.run();
            probes.add(ledger.acquiring(client.send(client.acquiring(stage.lock() + "/probe", 0))));
          }
          return Optional.of("no request of the client was refused with " + text);
        },
        Violation::unlessSlow);
  }

  /** Scoped if the driver offers it. Ends the trouble that random steps have made on the wire. */
  private Call freshLease() throws InterruptedException {
    client.wire().heal();
    List<Call> granted = new ArrayList<>();
    Stage.await(
        () -> {
          Call acquire =
              ledger.acquiring(
                  client.send(
                      client
                          .acquiring(freshName(), 0)
                          .put("scoped", stage.subject().offers("scoped"))));
          return acquire.failure().isEmpty() && granted.add(acquire.granted());
        },
        "the client cannot acquire a free lock");
    return granted.get(0);
  }

  private String freshName() {
    return stage.lock() + "/fresh-" + names++;
  }

  /** Every wait must end, and every lock must become free for a rival. */
  private void finish() throws InterruptedException {
    steps.dismissRivals();
    ledger.observations().forEach(Call::cancel);
    Stage.await(
        () -> {
          boolean waiting = !ledger.waits().isEmpty();
          for (Call lease : ledger.leases()) {
            ledger.release(lease);
          }
          return !waiting;
        },
        "an acquire still waits although all leases were released");
    ledger.awaitConvergence();
    for (String lock : ledger.locks()) {
      Stage.await(() -> steps.rival(lock), "a rival does not get '" + lock + "'");
    }
  }
}
