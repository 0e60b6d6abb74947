package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.client.Force;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Leadership;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.Session;
import io.holdfast.client.Watch;
import io.holdfast.testing.InMemoryHoldfast;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What an application meets in its tests is what it meets in production: the same calls have the
 * same answers from the service in memory and from three real peers.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class InMemoryContractTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration SHORT = Duration.ofMillis(50);

  /** What differs from run to run: numbers of the log, and times. */
  private static final String PASSING =
      "(?<=session[= ]|index=|Index=|Millis=|below |request )[0-9]+"
          + "|(?<=heldFor=|waitedFor=)PT[0-9.HMS]+";

  @TempDir private Path folder;

  /** A call, or a few that belong together; what it returns or throws is compared. */
  private interface Call {
    Object answer(HoldfastClient mine, HoldfastClient theirs) throws Exception;
  }

  @Test
  void theServiceInMemoryAnswersAsThreePeersDo() throws Exception {
    Map<String, String> inMemory;
    try (InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
        HoldfastClient mine = holdfast.newClient(options -> options.ownerName("mine"));
        HoldfastClient theirs = holdfast.newClient(options -> options.ownerName("theirs"))) {
      inMemory = answers(mine, theirs);
    }
    Map<String, String> onPeers;
    try (LocalCluster cluster =
        new LocalCluster(
            ClusterPlan.onFreePorts("contract", folder, 3), List.of("-XX:TieredStopAtLevel=1"))) {
      cluster.startAll();
      cluster.awaitReady(PATIENCE);
      String[] endpoints = cluster.plan().clientAddresses().toArray(String[]::new);
      try (HoldfastClient mine =
              HoldfastClient.builder()
                  .endpoints(endpoints)
                  .ownerName("mine")
                  .requestTimeout(Duration.ofMinutes(1))
                  .build();
          HoldfastClient theirs =
              HoldfastClient.builder()
                  .endpoints(endpoints)
                  .ownerName("theirs")
                  .requestTimeout(Duration.ofMinutes(1))
                  .build()) {
        onPeers = answers(mine, theirs);
      }
    }

    assertThat(inMemory).isEqualTo(onPeers);
    assertThat(onPeers.get("a lock in use")).isEqualTo("Optional.empty");
    assertThat(onPeers.get("a cycle of waits")).contains("DeadlockException");
    assertThat(onPeers.get("a semaphore that is raised and lowered"))
        .isEqualTo("[2, 3, true, Optional.empty]");
  }

  private static Map<String, String> answers(HoldfastClient mine, HoldfastClient theirs) {
    Map<String, String> answers = new LinkedHashMap<>();
    calls()
        .forEach(
            (name, call) -> {
              String answer;
              try {
                answer = String.valueOf(call.answer(mine, theirs));
              } catch (Exception thrown) {
                Throwable cause = thrown instanceof ExecutionException ? thrown.getCause() : thrown;
                answer = cause.getClass().getSimpleName() + ": " + cause.getMessage();
              }
              answers.put(name, answer.replaceAll(PASSING, "N"));
            });
    return answers;
  }

  private static Map<String, Call> calls() {
    Map<String, Call> calls = new LinkedHashMap<>();
    grants(calls);
    refusals(calls);
    groups(calls);
    views(calls);
    ends(calls);
    return calls;
  }

  private static void grants(Map<String, Call> calls) {
    calls.put(
        "tokens of one lock",
        (mine, theirs) -> {
          List<Long> tokens = new ArrayList<>();
          for (HoldfastClient client : List.of(mine, theirs, mine)) {
            try (Lease lease = client.lock("tokens").acquire()) {
              tokens.add(lease.token());
            }
          }
          return tokens;
        });
    calls.put(
        "a lock in use",
        (mine, theirs) -> {
          try (Lease held = mine.lock("used").acquire()) {
            return theirs.lock("used").tryAcquire();
          }
        });
    calls.put(
        "a hand-over",
        (mine, theirs) -> {
          Lease held = mine.lock("passed").acquire();
          CompletableFuture<Lease> next = theirs.lock("passed").acquireAsync();
          Queues.await(mine, "passed", 1);
          held.release();
          Lease granted = next.get();
          return granted + " " + mine.check("passed", held.token());
        });
    calls.put(
        "readers and a writer",
        (mine, theirs) -> {
          try (Lease one = mine.lock("rw").shared().acquire();
              Lease two = theirs.lock("rw").shared().acquire()) {
            return one.token() + " " + two.token() + " " + mine.lock("rw").tryAcquire();
          }
        });
    calls.put(
        "permits",
        (mine, theirs) -> {
          try (Lease two = mine.lock("pool").semaphore(3, 2).acquire();
              Lease one = theirs.lock("pool").semaphore(3).acquire()) {
            return two + " " + one + " " + theirs.lock("pool").semaphore(3).tryAcquire();
          }
        });
  }

  private static void refusals(Map<String, Call> calls) {
    calls.put(
        "a wait that ends",
        (mine, theirs) -> {
          try (Lease held = mine.lock("long").acquire()) {
            return theirs.lock("long").acquire(SHORT);
          }
        });
    calls.put("another limit", (mine, theirs) -> mine.lock("pool").semaphore(4).tryAcquire());
    calls.put(
        "a semaphore that is raised and lowered",
        (mine, theirs) -> {
          Lease first = mine.lock("resized").semaphore(2, 2).acquire();
          CompletableFuture<Lease> second = theirs.lock("resized").semaphore(2).acquireAsync();
          Queues.await(mine, "resized", 1);
          int before = mine.resize("resized", 3);
          try (first;
              Lease granted = second.get()) {
            return List.of(
                before,
                mine.resize("resized", 1),
                first.isValid() && granted.isValid(),
                theirs.lock("resized").semaphore(2).tryAcquire());
          }
        });
    calls.put(
        "more permits than a resized semaphore has",
        (mine, theirs) -> mine.lock("resized").semaphore(2, 2).tryAcquire());
    calls.put("another kind", (mine, theirs) -> mine.lock("pool").tryAcquire());
    calls.put("a token that was never given", (mine, theirs) -> mine.check("tokens", 99));
    calls.put("a lock that is not known", (mine, theirs) -> mine.reads().lock("never"));
    calls.put("nothing to force free", (mine, theirs) -> mine.forceRelease("never"));
    calls.put(
        "a value that is too long",
        (mine, theirs) -> {
          try (Lease lease = mine.lock("value").acquire()) {
            lease.publish("x".repeat(60_000));
            return "published";
          }
        });
    calls.put(
        "forgetting a lock in use",
        (mine, theirs) -> {
          try (Lease held = mine.lock("kept").acquire()) {
            return theirs.forget("kept");
          }
        });
    calls.put(
        "a cycle of waits",
        (mine, theirs) -> {
          Session one = mine.newSession();
          Session two = theirs.newSession();
          Lease first = one.lock("left").waiter("one").acquire();
          Lease second = two.lock("right").waiter("two").acquire();
          CompletableFuture<Lease> waiting = one.lock("right").waiter("one").acquireAsync();
          Queues.await(mine, "right", 1);
          try {
            return two.lock("left").waiter("two").acquire(PATIENCE);
          } finally {
            waiting.cancel(false);
            first.release();
            second.release();
            one.close();
            two.close();
          }
        });
  }

  private static void groups(Map<String, Call> calls) {
    calls.put(
        "several locks at once",
        (mine, theirs) -> {
          try (LeaseGroup group = mine.acquireAll("c", "a", "b")) {
            return group.leases() + " " + theirs.lock("a").tryAcquire();
          }
        });
    calls.put(
        "several locks, one of them in use",
        (mine, theirs) -> {
          try (Lease held = theirs.lock("b").acquire()) {
            return mine.locks("a", "b").tryAcquire(SHORT) + " " + theirs.lock("a").tryAcquire();
          }
        });
  }

  private static void views(Map<String, Call> calls) {
    calls.put(
        "holders and waiters",
        (mine, theirs) -> {
          Lease held = mine.lock("seen").owner("first").acquire();
          CompletableFuture<Lease> second = theirs.lock("seen").owner("second").acquireAsync();
          Queues.await(mine, "seen", 1);
          CompletableFuture<Lease> third = mine.lock("seen").owner("third").acquireAsync();
          Queues.await(mine, "seen", 2);
          Object state = mine.reads().lock("seen");
          held.release();
          second.get().release();
          third.get().release();
          return state;
        });
    calls.put("a page of locks", (mine, theirs) -> mine.reads().locks("", "", 4));
    calls.put(
        "what a leader publishes",
        (mine, theirs) -> {
          try (Leadership leadership = mine.election("leader").campaign()) {
            leadership.publish("host-1");
            return theirs.election("leader").leader();
          }
        });
    calls.put(
        "what a watcher hears",
        (mine, theirs) -> {
          BlockingQueue<String> heard = new LinkedBlockingQueue<>();
          try (Watch watch = theirs.watch("jobs/", it -> heard.add(it.lock() + " " + it.type()))) {
            while (heard.isEmpty()) {
              mine.lock("jobs/sign").acquire().release();
            }
            mine.lock("jobs/1").acquire().release();
            return hearUntil(heard, "jobs/1 RELEASED");
          }
        });
  }

  private static void ends(Map<String, Call> calls) {
    calls.put(
        "a lock that is forced free",
        (mine, theirs) -> {
          Lease held = mine.lock("forced").acquire();
          CompletableFuture<Object> told = new CompletableFuture<>();
          held.onLost(told::complete);
          int taken = theirs.forceRelease("forced", Force.ALL.now()).holds();
          return taken + " " + told.get();
        });
    calls.put(
        "a release after the loss",
        (mine, theirs) -> {
          Lease held = mine.lock("forced").acquire();
          CompletableFuture<Object> told = new CompletableFuture<>();
          held.onLost(told::complete);
          theirs.forceRelease("forced", Force.ALL.now());
          told.get();
          held.release();
          return "released";
        });
    calls.put(
        "a second release",
        (mine, theirs) -> {
          Lease held = mine.lock("twice").acquire();
          held.release();
          held.release();
          return held;
        });
    calls.put(
        "a session that is closed",
        (mine, theirs) -> {
          Session session = mine.newSession();
          Lease held = session.lock("ended").acquire();
          session.close();
          return held + " " + theirs.lock("ended").acquire();
        });
    calls.put(
        "an acquire in a closed session",
        (mine, theirs) -> {
          Session session = mine.newSession();
          session.close();
          return session.lock("ended").acquire();
        });
    calls.put("a lock that is forgotten", (mine, theirs) -> theirs.forget("twice"));
    calls.put("its next token", (mine, theirs) -> mine.lock("twice").acquire());
  }

  private static List<String> hearUntil(BlockingQueue<String> heard, String last)
      throws InterruptedException {
    List<String> all = new ArrayList<>();
    String next = heard.take();
    while (!next.equals(last)) {
      if (!next.startsWith("jobs/sign")) {
        all.add(next);
      }
      next = heard.take();
    }
    return all;
  }
}
