package io.holdfast.bench.worker;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.holdfast.cli.cluster.ProcessCpu;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** One burst: hosts that start at one instant, as cron starts them, beside holders of leases. */
public final class BurstLoad implements AutoCloseable {
  /** How long a host waits for its lock. */
  private static final Duration WAIT = Duration.ofMinutes(1);

  /** A host that has not ended by then has failed. Connecting may come on top of the wait. */
  private static final Duration END_TIMEOUT = Duration.ofMinutes(2);

  private final LockSystem system;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<Integer> jobsRun = ConcurrentHashMap.newKeySet();
  private final Queue<Long> startNanos = new ConcurrentLinkedQueue<>();

  public BurstLoad(LockSystem system) {
    this.system = system;
  }

  /**
   * Call it once.
   *
   * @param idle before the instant, while only the bystanders use the cluster
   * @param work how long each job holds its lock
   */
  public Burst measure(int hosts, Duration idle, Duration work) throws Exception {
    CountDownLatch over = new CountDownLatch(1);
    List<Future<Void>> bystanders = startBystanders(over);
    long term = system.term();
    CompletableFuture<Long> due = new CompletableFuture<>();
    CountDownLatch counting = new CountDownLatch(1);
    List<Future<Void>> jobs = new ArrayList<>();
    for (int host = 0; host < hosts; host++) {
      jobs.add(threads.submit(host(host, due, counting, work)));
    }
    long dueNanos = System.nanoTime() + idle.toNanos();
    due.complete(dueNanos);
    NANOSECONDS.sleep(idle.toNanos() * 9 / 10);
    Usage before = usage();
    counting.countDown();
    List<String> failures = failuresOf(jobs);
    Usage after = usage();
    double[] millis =
        startNanos.stream().mapToDouble(it -> (it - dueNanos) / 1e6).sorted().toArray();
    int distinct = jobsRun.size();
    over.countDown();
    List<String> losses = failuresOf(bystanders);
    return new Burst(
        hosts,
        distinct,
        Math.max(0, millis.length - distinct),
        failures.size(),
        millis.length == 0 ? Double.NaN : millis[(millis.length - 1) / 2],
        millis.length == 0 ? Double.NaN : millis[millis.length - 1],
        after.connections() - before.connections(),
        losses.size(),
        system.term() - term,
        (after.serverSeconds() - before.serverSeconds()) * 1e3,
        (after.clientSeconds() - before.clientSeconds()) * 1e3,
        Stream.concat(failures.stream(), losses.stream()).findFirst().orElse(""));
  }

  /** Each thread has its own timer, because threads that wake each other would start in a row. */
  private Callable<Void> host(
      int number, Future<Long> due, CountDownLatch counting, Duration work) {
    return () -> {
      NANOSECONDS.sleep(due.get() - System.nanoTime());
      counting.await();
      system.runOnNewClient(
          "burst/job-" + number,
          WAIT,
          () -> {
            long now = System.nanoTime();
            jobsRun.add(number);
            startNanos.add(now);
            NANOSECONDS.sleep(work.toNanos());
          });
      return null;
    };
  }

  /** Returns when all hold their locks. They start one by one, so they are no burst themselves. */
  private List<Future<Void>> startBystanders(CountDownLatch over) throws Exception {
    List<Future<Void>> bystanders = new ArrayList<>();
    for (int number = 0; number < Burst.BYSTANDERS; number++) {
      String lock = "burst/bystander-" + number;
      CompletableFuture<Boolean> holds = new CompletableFuture<>();
      LockSystem.Job holding =
          () -> {
            holds.complete(true);
            over.await();
          };
      Callable<Void> bystander =
          () -> {
            try {
              system.runOnNewClient(lock, WAIT, holding);
              return null;
            } catch (Exception failure) {
              holds.completeExceptionally(failure);
              throw failure;
            }
          };
      bystanders.add(threads.submit(bystander));
      holds.get(END_TIMEOUT.toNanos(), NANOSECONDS);
    }
    return bystanders;
  }

  /** Waits for the clients, and returns the errors of those that failed. */
  private static List<String> failuresOf(List<Future<Void>> clients) throws InterruptedException {
    long deadline = System.nanoTime() + END_TIMEOUT.toNanos();
    List<String> failures = new ArrayList<>();
    for (Future<Void> client : clients) {
      try {
        client.get(deadline - System.nanoTime(), NANOSECONDS);
      } catch (ExecutionException failure) {
        failures.add(String.valueOf(failure.getCause()).lines().findFirst().orElse(""));
      } catch (TimeoutException late) {
        client.cancel(true);
        failures.add("a client did not end within " + END_TIMEOUT.toSeconds() + " s");
      }
    }
    return failures;
  }

  private record Usage(long connections, double serverSeconds, double clientSeconds) {}

  private Usage usage() throws IOException {
    return new Usage(
        connectionsOpened(),
        ProcessCpu.secondsOf(system.memberPids()),
        ProcessCpu.secondsOf(ProcessHandle.current().pid()));
  }

  /** The kernel counts the attempts of every library alike, but also those of other processes. */
  private static long connectionsOpened() throws IOException {
    List<List<String>> namesAndValues =
        Files.readAllLines(Path.of("/proc/net/snmp")).stream()
            .filter(line -> line.startsWith("Tcp: "))
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    return Long.parseLong(namesAndValues.get(1).get(namesAndValues.get(0).indexOf("ActiveOpens")));
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
