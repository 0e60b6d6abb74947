package io.holdfast.bench.compare;

import java.io.IOException;
import java.util.List;

/**
 * Runs the parts of a plan. A cluster starts when the first part needs it, and keeps running until
 * no part does.
 *
 * @param contenders the selected systems; a part skips what needs another one
 */
record Schedule(Plan plan, List<Contender> contenders, Turns turns, Results results) {
  /** The peers are warm by then, and only the client's cache is left to compile. */
  private static final int CACHE_WARM_UP_SECONDS_MAX = 3;

  void run(Part part) throws IOException {
    Task task =
        switch (part) {
          case COLD -> this::cold;
          case THROUGHPUT -> this::throughput;
          case CACHED -> this::cached;
          case CLIENTS -> () -> clientCurve(lockServices());
          case PEERS -> this::peers;
          case FAILOVER ->
              () -> failOver(contenders.stream().filter(Contender::failsOver).toList());
          case TIMEOUTS -> () -> failOver(variants(Contender.SHORT_TIMEOUTS));
          case DELAY -> this::delay;
          case HELD_LOCKS -> this::heldLocks;
        };
    task.run();
  }

  private interface Task {
    void run() throws IOException;
  }

  /** Only Holdfast's builds: every other system is measured cold once, when it starts. */
  private void cold() {
    List<Contender> builds =
        contenders.stream()
            .filter(List.of(Contender.HOLDFAST, Contender.BASELINE)::contains)
            .toList();
    for (int start = 1; start <= plan.starts(); start++) {
      for (Load load : plan.pairs()) {
        for (Contender build : builds) {
          turns.startUnder(build, load);
          turns.stop(List.of(build));
        }
      }
    }
  }

  /** Each load runs on every system in turn, so that the compared turns are close in time. */
  private void throughput() throws IOException {
    turns.start(contenders);
    for (int round = 1; round <= plan.timing().rounds(); round++) {
      turns.floor();
      for (Contender.Work work : Contender.Work.values()) {
        for (Load load : plan.loads(work)) {
          contenders.stream().filter(it -> it.work() == work).forEach(it -> turns.load(it, load));
        }
      }
    }
  }

  private void cached() {
    if (!contenders.contains(Contender.HOLDFAST)) {
      return;
    }
    Contender redis = Contender.REDIS_MEMORY;
    turns.start(contenders.stream().filter(List.of(Contender.HOLDFAST, redis)::contains).toList());
    turns.warmUp(
        Contender.HOLDFAST,
        List.of(Load.CACHED_CONTENDED, Load.RECALL, Load.CACHED),
        Math.min(plan.timing().firstWarmUpSeconds(), CACHE_WARM_UP_SECONDS_MAX));
    for (int round = 1; round <= plan.timing().rounds(); round++) {
      turns.load(Contender.HOLDFAST, Load.CACHED);
      turns.load(redis, Load.BESIDE_CACHED);
      turns.load(Contender.HOLDFAST, Load.HAND_OVER);
      turns.load(Contender.HOLDFAST, Load.RECALL);
    }
    turns.load(Contender.HOLDFAST, Load.CACHED_CONTENDED);
  }

  /** One round for each point that no earlier part has measured. */
  private void clientCurve(List<Contender> systems) {
    turns.start(systems);
    for (int clients : plan.clients()) {
      Load load = new Load.Pairs(clients, clients);
      systems.stream()
          .filter(system -> results.rounds(system.id(), load.toString()).isEmpty())
          .forEach(system -> turns.load(system, load));
    }
  }

  private void peers() {
    if (contenders.contains(Contender.HOLDFAST)) {
      turns.start(List.of(Contender.FIVE_PEERS));
      clientCurve(List.of(Contender.HOLDFAST, Contender.FIVE_PEERS));
      turns.stop(List.of(Contender.FIVE_PEERS));
    }
  }

  private void failOver(List<Contender> systems) {
    if (plan.failOvers() == 0) {
      return;
    }
    runOnly(systems);
    for (int trial = 1; trial <= plan.failOvers(); trial++) {
      for (Signal signal : Signal.values()) {
        for (Contender system : systems) {
          turns.failOver(system, signal, trial);
        }
      }
    }
  }

  private void delay() {
    List<Contender> systems = variants(Contender.DELAYED);
    runOnly(systems);
    systems.forEach(it -> turns.attempt(it, WorkerProcess::takePeerDelay)); // of the warm-up
    for (int round = 1; round <= plan.timing().rounds(); round++) {
      plan.pairs().forEach(load -> systems.forEach(it -> turns.load(it, load)));
    }
    for (Contender system : systems) {
      turns.attempt(system, worker -> results.peerDelay(system.id(), worker.takePeerDelay()));
    }
  }

  private void heldLocks() {
    runOnly(variants(List.of(Contender.LARGE)));
    for (int locks : plan.heldLocks()) {
      turns.attempt(Contender.LARGE, worker -> worker.hold(locks));
      for (int round = 1; round <= plan.timing().rounds(); round++) {
        turns.load(Contender.LARGE, Load.amongHeld(locks));
      }
    }
  }

  private void runOnly(List<Contender> systems) {
    turns.stop(Contender.withVariants().stream().filter(it -> !systems.contains(it)).toList());
    turns.start(systems);
  }

  private List<Contender> lockServices() {
    return contenders.stream().filter(it -> it.work() == Contender.Work.PAIRS).toList();
  }

  /** Those variants whose system is selected. */
  private List<Contender> variants(List<Contender> all) {
    return all.stream().filter(it -> contenders.stream().anyMatch(it::isOf)).toList();
  }
}
