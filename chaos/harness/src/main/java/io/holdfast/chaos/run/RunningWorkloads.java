package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.ClientProcesses;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.UnplayedScene;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.workload.Leases;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.Problems.Problem;
import io.holdfast.chaos.workload.SecondClient;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.pages.Html;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * The workloads of a run, from their start to their final reads. For one thread, except {@link
 * #leaseDeadline}.
 */
final class RunningWorkloads {
  static final long DRAIN_MILLIS_MAX = 60_000;
  static final long FINISH_MILLIS_MAX = 180_000;

  /**
   * On top of these: a client may wait for one lease, and then for a lock whose deadline restarts.
   */
  private static final int PHASE_DEADLINES_MAX = 4;

  private final RunSettings settings;
  private final RunClock clock;
  private final RealEnvironment environment;
  private final Recorder recorder;
  private final Problems problems;
  private final List<Leases> leases = new CopyOnWriteArrayList<>();
  private final List<Workload.Running> running = new ArrayList<>();

  RunningWorkloads(RunSettings settings, RunClock clock, Problems problems) {
    this.settings = settings;
    this.clock = clock;
    this.environment = clock.environment();
    this.recorder = clock.recorder();
    this.problems = problems;
  }

  private Leases newLeases() {
    return new Leases(settings.load().sessionTtl(), settings.system().expiry());
  }

  /** By when the service must free a dead client's lock, judging by the leases granted so far. */
  Duration leaseDeadline() {
    return leases.stream()
        .map(Leases::deadline)
        .max(Comparator.naturalOrder())
        .orElseGet(() -> newLeases().deadline());
  }

  /**
   * Starts the clients of every workload, and returns the leases of those that record every hold.
   */
  List<Leases> start() throws InterruptedException {
    if (settings.driver() instanceof ClientProcesses clients) {
      clients.selectCallKinds(settings.faults());
      // The user cannot change the driver of a built-in system.
      if (settings.system().needsClientProcesses()) {
        UnplayedScene.ofDriverWith(clients.callKinds()).forEach(it -> it.record(recorder));
      }
    }
    List<Leases> complete = new ArrayList<>();
    for (Workload workload : settings.workloads()) {
      Leases own = newLeases();
      leases.add(own);
      WorkloadContext context =
          new WorkloadContext(
              environment, recorder, settings.load(), workload.prefix(), problems, own);
      running.add(environment.inside(() -> workload.start(context)));
      if (workload.recordsEveryHold()) {
        complete.add(own);
        if (context.has(Capability.LEASES)) {
          running.add(environment.inside(() -> SecondClient.start(context)));
        }
      }
    }
    return complete;
  }

  /** The longest time for the final reads, by the leases granted so far. */
  long finishMillisMax() {
    return FINISH_MILLIS_MAX + PHASE_DEADLINES_MAX * leaseDeadline().toMillis();
  }

  /** Drains the clients, and then makes the final reads. */
  void finish() throws InterruptedException, IOException {
    recorder.mark("harness", "phase", "drain");
    long began = clock.nowMillis();
    awaitWorkloads(Workload.Running::drain, DRAIN_MILLIS_MAX, "clients did not finish");
    recorder.mark("harness", "phase", "final reads");
    awaitWorkloads(Workload.Running::finish, FINISH_MILLIS_MAX, "final reads did not end");
    clock.say(
        "clients drained and final reads completed in " + (clock.nowMillis() - began) + " ms");
    recorder.flush();
  }

  /** All at once, because a round or a stuck lock may keep each of them for several leases. */
  private void awaitWorkloads(
      Function<Workload.Running, CompletableFuture<Void>> phase, long baseMillis, String failure)
      throws InterruptedException {
    long began = clock.nowMillis();
    CompletableFuture<Void> end =
        environment.inside(
            () ->
                CompletableFuture.allOf(
                    running.stream().map(phase).toArray(CompletableFuture[]::new)));
    // The first grant may come only now, and extend the time.
    for (long waited = 0;
        waited < baseMillis + PHASE_DEADLINES_MAX * leaseDeadline().toMillis();
        waited = clock.nowMillis() - began) {
      if (clock.await(() -> end, RunClock.TICK_MILLIS)) {
        return;
      }
    }
    String waited = Html.seconds(clock.nowMillis() - began);
    problems.add(
        new Problem(
            "harness",
            environment.nowNanos(),
            failure + " in " + waited + " after the faults ended"));
  }
}
