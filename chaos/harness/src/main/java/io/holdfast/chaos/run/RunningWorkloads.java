package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.ClientProcesses;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.UnplayedScene;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.workload.Leases;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.SecondClient;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * The workloads of a run, from their start to their final reads. For one thread, except {@link
 * #leaseDeadline} and {@link #unfinished}.
 */
final class RunningWorkloads {
  private final RunSettings settings;
  private final RunClock clock;
  private final RealEnvironment environment;
  private final Recorder recorder;
  private final Problems problems;
  private final List<Leases> leases = new CopyOnWriteArrayList<>();
  private final List<Workload.Running> running = new ArrayList<>();

  /** For each of these, the name of its workload. */
  private final List<String> names = new ArrayList<>();

  private volatile List<CompletableFuture<Void>> ends = List.of();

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
      names.add(workload.name());
      if (workload.recordsEveryHold()) {
        complete.add(own);
        if (context.has(Capability.LEASES)) {
          running.add(environment.inside(() -> SecondClient.start(context)));
          names.add(workload.name());
        }
      }
    }
    return complete;
  }

  /**
   * Drains the clients, and then makes the final reads. All workloads do so at once, because a
   * round or a stuck lock may keep each of them for several leases.
   *
   * @param endMillis when the run gives up
   */
  void finish(long endMillis) throws InterruptedException, IOException {
    recorder.mark("harness", "phase", "drain");
    long began = clock.nowMillis();
    List<CompletableFuture<Void>> drains =
        environment.inside(() -> running.stream().map(Workload.Running::drain).toList());
    // One workload that hangs must leave the others the time to prove a lock stuck.
    long readsMillis = Math.min((endMillis - began) / 2, 2 * leaseDeadline().toMillis());
    clock.waitFor(
        () ->
            drains.stream().allMatch(CompletableFuture::isDone)
                || clock.nowMillis() >= endMillis - readsMillis);
    recorder.mark("harness", "phase", "final reads");
    ends =
        environment.inside(
            () ->
                IntStream.range(0, running.size())
                    .mapToObj(at -> drains.get(at).thenCompose(done -> running.get(at).finish()))
                    .toList());
    clock.await(() -> CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)));
    clock.say(
        "clients drained and final reads completed in " + (clock.nowMillis() - began) + " ms");
    recorder.flush();
  }

  /** The names of the workloads whose final reads have not ended. */
  List<String> unfinished() {
    List<CompletableFuture<Void>> all = ends;
    return IntStream.range(0, all.size())
        .filter(at -> !all.get(at).isDone())
        .mapToObj(names::get)
        .distinct()
        .toList();
  }
}
