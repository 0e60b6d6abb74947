package io.holdfast.bench.compare;

import io.holdfast.bench.links.CatchUps;
import io.holdfast.bench.scale.HeldLocks;
import io.holdfast.bench.scale.LockScale;
import io.holdfast.bench.scale.SessionScale;
import io.holdfast.bench.worker.Order;
import io.holdfast.bench.worker.Setup;
import io.holdfast.bench.worker.Zones;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ObjIntConsumer;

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
          case COLD_ARRIVALS -> this::coldArrivals;
          case LIGHT -> this::light;
          case COMMANDS -> this::commands;
          case THROUGHPUT -> this::throughput;
          case ARRIVALS -> this::arrivals;
          case CACHED -> this::cached;
          case CLIENTS -> () -> clientCurve(contenders);
          case LIBRARIES -> this::libraries;
          case PEERS -> this::peers;
          case FAILOVER -> () -> failOver(failingOver());
          case RESTART -> this::restart;
          case TIMEOUTS -> () -> failOver(variants(Contender.SHORT_TIMEOUTS));
          case DELAY -> this::delay;
          case ZONES -> this::zones;
          case HELD_LOCKS -> this::heldLocks;
          case BURST -> this::bursts;
          case AGEING -> this::ageing;
          case SCALE -> this::scale;
          case LINKS -> this::links;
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
            .filter(List.of(Contender.HOLDFAST, Contender.BASELINE, Contender.SECURED)::contains)
            .toList();
    for (int start = 1; start <= plan.trials().starts(); start++) {
      for (Load load : plan.pairs()) {
        for (Contender build : builds) {
          turns.startUnder(build, load);
          turns.stop(List.of(build));
        }
      }
    }
  }

  private void coldArrivals() {
    for (int start = 1; start <= plan.trials().starts(); start++) {
      for (Load load : plan.coldArrivals()) {
        for (Contender system : inOrderOf(start, contenders)) {
          turns.startAndMeasure(system, load);
          turns.stop(List.of(system));
        }
      }
    }
  }

  private void light() {
    contenders.forEach(turns::launch);
    Light.measure(turns, contenders);
    turns.stop(contenders);
  }

  private void commands() throws IOException {
    Commands commands = new Commands(turns, plan);
    for (boolean tls : List.of(false, true)) {
      commands.run(variants(Contender.inCommands(tls)), tls);
    }
  }

  /** Neither etcd nor its Python client has a JIT to warm. */
  private void libraries() throws IOException {
    Libraries libraries = new Libraries(turns, plan.timing());
    turns.start(variants(List.of(Contender.HOLDFAST, Contender.REDIS_MEMORY)));
    turns.startForTrials(variants(List.of(Contender.ETCD)));
    libraries.run();
  }

  private void arrivals() {
    if (plan.arrivals().isEmpty()) {
      return;
    }
    turns.start(contenders);
    for (int round = 1; round <= plan.timing().rounds(); round++) {
      for (Load load : plan.arrivals()) {
        inOrderOf(round, contenders).forEach(it -> turns.load(it, load));
      }
    }
  }

  /** Reverses every second round, so that no system always inherits the same one's leftovers. */
  private static List<Contender> inOrderOf(int round, List<Contender> systems) {
    List<Contender> ordered = new ArrayList<>(systems);
    if (round % 2 == 0) {
      Collections.reverse(ordered);
    }
    return ordered;
  }

  /** Each load runs on every system in turn, so that the compared turns are close in time. */
  private void throughput() throws IOException {
    turns.start(contenders);
    for (int round = 1; round <= plan.timing().rounds(); round++) {
      turns.floor();
      for (Load load : plan.pairs()) {
        contenders.forEach(it -> turns.load(it, load));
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
    for (Signal signal : Signal.values()) {
      repeat(plan.trials().of(signal), systems, (it, trial) -> turns.failOver(it, signal, trial));
    }
  }

  private void restart() {
    repeat(plan.trials().restarts(), failingOver(), turns::rollingRestart);
  }

  private void repeat(int trials, List<Contender> systems, ObjIntConsumer<Contender> action) {
    if (trials == 0) {
      return;
    }
    turns.stopAllBut(systems);
    turns.startForTrials(systems);
    for (int trial = 1; trial <= trials; trial++) {
      for (Contender system : inOrderOf(trial, systems)) {
        action.accept(system, trial);
      }
    }
  }

  private void delay() {
    List<Contender> systems = variants(Contender.DELAYED);
    runOnly(systems);
    Order<Zones.Delay> takeDelay = it -> it.zones().takeDelay(/* near= */ false);
    systems.forEach(it -> turns.ask(it, takeDelay)); // of the warm-up
    for (int round = 1; round <= plan.timing().rounds(); round++) {
      plan.pairs().forEach(load -> systems.forEach(it -> turns.load(it, load)));
    }
    for (Contender system : systems) {
      turns.ask(system, takeDelay).ifPresent(delay -> results.peerDelay(system.id(), delay));
    }
  }

  /** Each cluster starts once, warms up without a delay, and then runs in every network. */
  private void zones() throws IOException {
    for (int peers : plan.zones().peers()) {
      List<Contender> systems = variants(Contender.inZones(peers));
      runOnly(systems);
      for (Network network : plan.zones().networks()) {
        int rounds = network.isRepeatable() ? plan.timing().rounds() : 1;
        for (int round = 1; round <= rounds; round++) {
          double fsyncMicros = turns.fsyncMicros();
          for (Load load : plan.zones().loads(network)) {
            inOrderOf(round, systems).forEach(it -> turns.load(it, network, load, fsyncMicros));
          }
        }
      }
      turns.stop(systems);
    }
  }

  private void heldLocks() {
    runOnly(variants(List.of(Contender.LARGE)));
    int held = 0;
    for (int locks : plan.heldLocks()) {
      int from = held;
      turns.attempt(
          Contender.LARGE, worker -> worker.run(it -> HeldLocks.hold(it.system(), from, locks)));
      held = locks;
      for (int round = 1; round <= plan.timing().rounds(); round++) {
        turns.load(Contender.LARGE, Load.amongHeld(locks));
      }
    }
  }

  /** Each burst meets a new cluster, so that no trial is warmed or burdened by an earlier one. */
  private void bursts() {
    turns.stopAllBut(List.of());
    for (int trial = 1; trial <= plan.bursts().trials(); trial++) {
      for (BurstPlan.Fleet fleet : plan.bursts().fleets()) {
        for (Contender system : inOrderOf(trial, variants(Contender.inBursts(fleet.tls())))) {
          turns.burst(system, fleet.hosts(), trial);
        }
      }
    }
  }

  private void ageing() {
    turns.stopAllBut(List.of());
    new Ageing(turns, results).run(plan.timing().rounds());
  }

  private void scale() {
    turns.stopAllBut(List.of());
    int sessions = plan.scale().sessions();
    if (sessions > 0) {
      turns.startForFigures(
          Contender.withSessions(sessions),
          ReportTable.whole(sessions) + " sessions",
          it -> SessionScale.measure(it.system(), sessions));
    }
    int locks = plan.scale().locks();
    if (locks > 0) {
      turns.startForFigures(
          Contender.withLocks(locks),
          ReportTable.whole(locks) + " held locks",
          it -> LockScale.measure(it.system(), locks));
    }
  }

  private void links() {
    turns.stopAllBut(List.of());
    for (Setup.LinkShape link : plan.links()) {
      String table =
          "Catching up at "
              + ReportTable.whole(link.kilobits())
              + " kbit/s and "
              + link.delayMillis()
              + " ms";
      contenders.stream()
          .filter(system -> Part.LINKS.onlyFor().contains(system.id()))
          .forEach(
              system ->
                  turns.startForFigures(
                      system.over(link), table, it -> CatchUps.measure(it.system())));
    }
  }

  private void runOnly(List<Contender> systems) {
    turns.stopAllBut(systems);
    turns.start(systems);
  }

  private List<Contender> failingOver() {
    return contenders.stream().filter(Contender::failsOver).toList();
  }

  /** Those variants whose system is selected. */
  private List<Contender> variants(List<Contender> all) {
    return all.stream().filter(it -> contenders.stream().anyMatch(it::isOf)).toList();
  }
}
