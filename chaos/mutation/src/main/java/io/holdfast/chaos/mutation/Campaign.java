package io.holdfast.chaos.mutation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * Tries mutants in rounds. A round executes the next runs without a mutant, and then each mutant in
 * those that were clean and reached it. The verdicts do not depend on the rounds or on the number
 * of simulators.
 */
final class Campaign {
  /** Many mutants get long rounds, because swapping is slow; few may not need the later runs. */
  private static final int ROUND_RUNS_PER_MUTANT = 10;

  private static final int ROUND_RUNS_MIN = 20;
  private static final Duration UNMUTATED_CPU_MAX = Duration.ofMinutes(10);

  /**
   * The result of a campaign.
   *
   * @param runs executed without a mutant
   * @param failing those of them that failed, and so were not used
   */
  record Outcome(List<Trial> trials, int runs, List<Run> failing) {}

  private final List<? extends Simulator> simulators;
  private final Consumer<String> progress;

  Campaign(List<? extends Simulator> simulators, Consumer<String> progress) {
    this.simulators = simulators;
    this.progress = progress;
  }

  /**
   * Tries each mutant until it is killed or has survived {@code runsMax} runs.
   *
   * @param mutants in the order of their probes
   */
  Outcome run(List<Mutant> mutants, List<Run> runs, int runsMax) throws InterruptedException {
    List<Trial> trials = mutants.stream().map(mutant -> new Trial(mutant, runsMax)).toList();
    List<Run> failing = new ArrayList<>();
    int done = 0;
    while (done < runs.size() && trials.stream().anyMatch(Trial::isOpen)) {
      int open = (int) trials.stream().filter(Trial::isOpen).count();
      int size = Math.max(ROUND_RUNS_MIN, ROUND_RUNS_PER_MUTANT * open);
      List<Run> round = runs.subList(done, Math.min(runs.size(), done + size));
      progress.accept("mutants left: " + open + "; runs in this round: " + round.size());
      Run.Result[] results = new Run.Result[round.size()];
      inParallel(
          round.size(), (simulator, at) -> results[at] = unmutated(round.get(at), simulator));
      for (int at = 0; at < results.length; at++) {
        if (results[at].check() != null) {
          failing.add(round.get(at));
          results[at].reached().clear();
        }
      }
      inParallel(
          trials.size(),
          (simulator, index) -> attempt(trials.get(index), index, round, results, simulator));
      done += round.size();
    }
    return new Outcome(trials, done, failing);
  }

  private static Run.Result unmutated(Run run, Simulator simulator) {
    try {
      return simulator.run(run, null, UNMUTATED_CPU_MAX);
    } catch (Simulator.Aborted aborted) {
      throw new IllegalStateException(run + " without a mutant: " + aborted.getMessage(), aborted);
    }
  }

  private void attempt(
      Trial trial, int probe, List<Run> round, Run.Result[] results, Simulator simulator) {
    long began = System.nanoTime();
    boolean tried = false;
    for (int at = 0; at < results.length && trial.isOpen(); at++) {
      if (results[at].reached().get(probe)) {
        trial.attempt(round.get(at), results[at], simulator);
        tried = true;
      }
    }
    if (tried) {
      long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
      progress.accept(
          trial.mutant().name() + " (" + seconds + " s): " + Report.describe(trial.verdict()));
    }
  }

  /** Calls the task with each number below the count, and a simulator that no other call has. */
  private void inParallel(int count, ObjIntConsumer<Simulator> task) throws InterruptedException {
    BlockingQueue<Simulator> idle = new ArrayBlockingQueue<>(simulators.size(), false, simulators);
    ExecutorService threads = Executors.newFixedThreadPool(simulators.size());
    try {
      List<Future<?>> calls = new ArrayList<>();
      for (int number = 0; number < count; number++) {
        int own = number;
        calls.add(
            threads.submit(
                () -> {
                  Simulator simulator = idle.remove();
                  try {
                    task.accept(simulator, own);
                  } finally {
                    idle.add(simulator);
                  }
                }));
      }
      for (Future<?> call : calls) {
        call.get();
      }
    } catch (ExecutionException failed) {
      throw new IllegalStateException(failed.getCause());
    } finally {
      threads.shutdownNow();
    }
  }
}
