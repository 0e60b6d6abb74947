package io.holdfast.chaos.conformance;

import io.holdfast.cli.http.Problem;
import io.holdfast.client.HoldfastException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Starts real peers once, and plays the scenarios against any number of drivers. For one thread.
 */
public final class Conformance implements AutoCloseable {
  /** The factor on TTLs and timeouts in each play of a scenario. */
  private static final List<Integer> SLOWDOWNS = List.of(1, 3, 9);

  /** More would connect in a burst that a small machine cannot serve within the timeouts. */
  private static final int AT_ONCE_MAX = 8;

  private static final List<Scenario> CONCURRENT =
      Stream.of(
              LockScenarios.ALL,
              OverloadScenarios.ALL,
              LeaseScenarios.ALL,
              RetryScenarios.ALL,
              List.of(NonceScenario.SCENARIO, OvertakingScenario.SCENARIO),
              FailoverScenarios.ALL,
              OwnershipScenarios.ALL,
              PeriodScenarios.ALL,
              CleanUpScenario.ALL)
          .flatMap(List::stream)
          .toList();

  private static final List<Scenario> ALONE =
      List.of(
          WindowScenario.SCENARIO, RetryScenarios.LEADER_KILLED, OwnershipScenarios.UNCONFIRMED);

  /**
   * How long the wear scenarios and the random one run.
   *
   * @param firstSeed of the random sequences
   * @param repeat multiplies the rounds of wear and the number of seeds; at least 1
   */
  public record Effort(long firstSeed, int repeat) {
    /** For every build. */
    public static final Effort QUICK = new Effort(1, 1);
  }

  /** How a scenario ended. */
  public enum Verdict {
    PASSED,
    FAILED,
    /** The driver lacks a feature that the scenario, or a part of it, needs. */
    SKIPPED
  }

  /**
   * The end of one scenario.
   *
   * @param detail what was seen or is missing; empty if it passed
   */
  public record Result(String scenario, Verdict verdict, String detail) {}

  /**
   * The results of one driver, in the order of {@link #scenarios}.
   *
   * @param protocol the version that the driver was written for
   */
  public record Report(String driver, List<Result> results, int protocol) {

    /** Whether it lacks a feature of its own version of the protocol. */
    public boolean lacksFeature() {
      List<String> expected =
          all().filter(it -> it.belongsTo(protocol)).map(Scenario::name).toList();
      return with(Verdict.SKIPPED).stream().map(Result::scenario).anyMatch(expected::contains);
    }

    /** The results with this verdict. */
    public List<Result> with(Verdict verdict) {
      return results.stream().filter(result -> result.verdict() == verdict).toList();
    }
  }

  private final Peers peers;
  private final AtomicInteger stages = new AtomicInteger();

  private Conformance(Peers peers) {
    this.peers = peers;
  }

  /** Starts the peers, as processes of this machine. */
  public static Conformance start() throws IOException, InterruptedException {
    return new Conformance(Peers.start());
  }

  /** The names of all scenarios. */
  public static List<String> scenarios() {
    return all().map(Scenario::name).toList();
  }

  private static Stream<Scenario> all() {
    return Stream.of(CONCURRENT, ALONE, WearScenarios.all(1), List.of(RandomScenario.of(1)))
        .flatMap(List::stream);
  }

  /** As {@link #check(List, List, Effort)}, with {@link Effort#QUICK}. */
  public Report check(List<String> command, List<String> only)
      throws IOException, InterruptedException {
    return check(command, only, Effort.QUICK);
  }

  /**
   * Plays scenarios against one driver.
   *
   * @param only some of {@link #scenarios}
   * @throws IOException if the command does not speak the driver protocol
   */
  public Report check(List<String> command, List<String> only, Effort effort)
      throws IOException, InterruptedException {
    peers.awaitReady();
    Subject subject = Subject.start(command, peers.driverLog());
    ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE_MAX);
    try {
      List<Future<Result>> plays = new ArrayList<>();
      for (Scenario scenario : CONCURRENT) {
        if (only.contains(scenario.name())) {
          plays.add(threads.submit(() -> play(scenario, subject)));
          // The first plays alone, so that cold JVMs do not delay all the others.
          plays.get(0).get();
        }
      }
      List<Result> results = new ArrayList<>();
      for (Future<Result> play : plays) {
        results.add(play.get());
      }
      List<Scenario> alone = new ArrayList<>(ALONE);
      alone.addAll(WearScenarios.all(effort.repeat()));
      for (Scenario scenario : alone) {
        if (only.contains(scenario.name())) {
          results.add(play(scenario, subject));
        }
      }
      if (only.contains(RandomScenario.NAME)) {
        results.add(playSeeds(subject, effort));
      }
      return new Report(subject.process().name(), results, subject.process().protocol());
    } catch (ExecutionException defect) {
      throw new IllegalStateException("a scenario is broken", defect.getCause());
    } finally {
      threads.shutdownNow();
      subject.process().close();
    }
  }

  /** Stops at the first seed that fails. */
  private Result playSeeds(Subject subject, Effort effort)
      throws IOException, InterruptedException {
    long seeds = (long) RandomScenario.SEEDS * effort.repeat();
    for (long played = 0; ; played++) {
      long seed = effort.firstSeed() + played;
      Result result = play(RandomScenario.of(seed), subject);
      if (result.verdict() == Verdict.FAILED) {
        return new Result(
            result.scenario(), Verdict.FAILED, "seed " + seed + ": " + result.detail());
      }
      if (played + 1 >= seeds) {
        return result;
      }
    }
  }

  private static Set<String> missing(Set<String> features, Subject subject) {
    Set<String> missing = new TreeSet<>(features);
    missing.removeAll(subject.process().features());
    return missing;
  }

  private Result play(Scenario scenario, Subject subject) throws IOException, InterruptedException {
    if (subject.process().protocol() < scenario.protocol()) {
      String why = "needs version %s of the driver protocol".formatted(scenario.protocol());
      return new Result(scenario.name(), Verdict.SKIPPED, why);
    }
    Set<String> missing = missing(scenario.needs(), subject);
    if (!missing.isEmpty()) {
      return new Result(scenario.name(), Verdict.SKIPPED, "needs the features " + missing);
    }
    for (int play = 1; ; play++) {
      String lock = scenario.name() + "/" + stages.incrementAndGet();
      Violation violation;
      try (Stage stage = new Stage(peers, subject, lock, SLOWDOWNS.get(play - 1))) {
        scenario.script().play(stage);
        Set<String> unused = missing(scenario.uses(), subject);
        return unused.isEmpty()
            ? new Result(scenario.name(), Verdict.PASSED, "")
            : new Result(
                scenario.name(),
                Verdict.SKIPPED,
                "passed without the steps that need the features " + unused);
      } catch (Violation seen) {
        violation = seen;
      } catch (HoldfastException | Problem own) {
        violation = Violation.unlessSlow("a request of the suite itself failed: " + own);
      }
      if (!violation.mayBeSlowness() || play == SLOWDOWNS.size()) {
        return new Result(scenario.name(), Verdict.FAILED, String.valueOf(violation.getMessage()));
      }
    }
  }

  /** Copies what the drivers have written to standard error. */
  public void saveLog(Path target) throws IOException {
    Files.copy(peers.driverLog(), target, StandardCopyOption.REPLACE_EXISTING);
  }

  @Override
  public void close() throws IOException {
    peers.close();
  }
}
