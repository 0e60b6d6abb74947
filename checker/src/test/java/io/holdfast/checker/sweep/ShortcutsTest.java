package io.holdfast.checker.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.definition.EveryOrder;
import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.fuzz.LossyLock.Fault;
import io.holdfast.checker.fuzz.LossyLock.Setup;
import io.holdfast.checker.fuzz.LossyLock.Trait;
import io.holdfast.checker.fuzz.RandomHistories;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each shortcut by itself against every order of the second definitions. In the checker a witness
 * is usually found before an unsound refutation could show. {@code -Dholdfast.randomHistories} sets
 * the number of histories for each model.
 */
@Tag("slow")
class ShortcutsTest {
  private static final int HISTORIES = Integer.getInteger("holdfast.randomHistories", 3_000);

  private int invalid;
  private int plain;
  private int undecided;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mutex",
        "owner-mutex",
        "reentrant-mutex",
        "semaphore",
        "rw-lock",
        "fenced-lock",
        "reentrant-fenced-lock"
      })
  void noShortcutContradictsTheSecondDefinition(String model) {
    for (long seed = 0; seed < HISTORIES; seed++) {
      History history = seed % 3 > 0 ? RandomHistories.lossy(model, seed) : ofService(model, seed);
      compare(Models.named(model), history, seed);
    }
    assertThat(invalid).as("invalid").isBetween(HISTORIES / 20, HISTORIES * 3 / 4);
    assertThat(plain).as("plain contradictions").isBetween(invalid / 50, invalid * 3 / 4);
    assertThat(undecided).as("left to the search").isLessThan(HISTORIES / 50);
  }

  @ParameterizedTest
  @ValueSource(strings = {"dense-fenced-lock", "leased-lock"})
  void theRulesOfPlainerLocksRefuteNothingValid(String model) {
    for (long seed = 0; seed < HISTORIES / 2; seed++) {
      compare(Models.named(model), RandomHistories.lossy(model, seed), seed);
    }
    assertThat(plain).isPositive();
  }

  /** By itself, since a plainer contradiction would hide a wrong count. */
  @Test
  void countingNeededPermitsRefutesNothingValid() {
    for (long seed = 0; seed < HISTORIES * 3L; seed++) {
      History history =
          seed % 3 > 0 ? ofService("semaphore", seed) : RandomHistories.lossy("semaphore", seed);
      Case<?> it = new Case<>(Models.named("semaphore"), history, seed);
      Optional<Finding> found =
          LockKind.of(it.model(), history, it.ids())
              .flatMap(kind -> NeededPermits.find(it.model(), history, it.ids()));
      if (found.isPresent()) {
        plain++;
        it.demand(!EveryOrder.exists("semaphore", history), "too many permits in a valid history");
        it.demandContradictory(found.get(), new Replay.Route(new int[0], Replay.Guide.NONE));
      }
    }
    assertThat(plain).isPositive();
  }

  /** Either lost hold explains the refusal, but only one of them can be spared. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void mergingKeepsWhatEitherOrderHasLeft(long claimant) {
    HistoryBuilder builder = new HistoryBuilder();
    for (long process = 0; process < 2; process++) {
      for (String function : List.of("acquire", "release")) {
        builder.invoke(process, function, "", null, 0);
        builder.info(process, 0);
      }
    }
    builder.invoke(2, "tryAcquire", "", null, 0);
    builder.fail(2, null, 0);
    for (String function : List.of("acquire", "release")) {
      builder.invoke(2, function, "", null, 0);
      builder.ok(2, null, 0);
    }
    builder.invoke(claimant, "release", "", null, 0);
    builder.ok(claimant, null, 0);

    compare(Models.named("owner-mutex"), builder.build(), claimant);

    assertThat(invalid).isZero();
  }

  /** The hold with which the shortened history begins has expired before its grant returns. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cuttingThePastKeepsWhatOverlapsTheFirstGrant(boolean namesToken) {
    HistoryBuilder builder = new HistoryBuilder();
    builder.invoke(0, "acquire", "", null, 0);
    builder.invoke(-1, "expire", "", namesToken ? LockValue.token(1) : null, 0);
    builder.ok(-1, null, 0);
    builder.ok(0, LockValue.token(1), 0);
    builder.invoke(1, "acquire", "", null, 0);
    builder.ok(1, LockValue.token(2), 0);

    compare(Models.named("rw-lock"), builder.build(), 0);

    assertThat(invalid).isZero();
  }

  private static History ofService(String model, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Set<Trait> traits = EnumSet.allOf(Trait.class);
    traits.removeIf(trait -> random.nextBoolean());
    traits.remove(Trait.SPARSE_TOKENS);
    if (!model.equals("rw-lock")) {
      traits.remove(Trait.NO_TOKENS);
    }
    if (!model.equals("semaphore")) {
      traits.remove(Trait.MIXED_PERMITS);
    }
    int operations = 6 + random.nextInt(model.endsWith("lock") ? 4 : 9);
    Setup setup = new Setup(model, traits, 2 + random.nextInt(3), operations, 40);
    return setup.history(List.of(Fault.values()).get(random.nextInt(Fault.values().length)), seed);
  }

  private <S> void compare(Model<S> model, History history, long seed) {
    Case<S> it = new Case<>(model, history, seed);
    boolean valid = EveryOrder.exists(model.name(), history);
    invalid += valid ? 0 : 1;
    Optional<Finding> contradiction = Contradictions.find(model, history, it.ids());
    if (contradiction.isPresent()) {
      plain++;
      it.demand(!valid, "a plain contradiction in a valid history");
      it.demandContradictory(contradiction.get(), new Replay.Route(new int[0], Replay.Guide.NONE));
    }
    LockSweep<S> sweep =
        LockSweep.of(model, history, it.ids(), new MemoryBudget(Long.MAX_VALUE / 2)).orElse(null);
    if (sweep == null) {
      return;
    }
    switch (sweep.run(Long.MAX_VALUE / 2).orElseThrow()) {
      case VALID -> {
        it.demand(valid, "a witness of an invalid history");
        Replay.verify(model, history, it.ids(), sweep.route());
      }
      case INVALID -> {
        it.demand(!valid, "a refutation of a valid history");
        it.demandContradictory(sweep.finding(), sweep.goodPrefix());
      }
      case UNKNOWN -> undecided++;
    }
    if (valid && !model.name().startsWith("dense")) {
      it.demandNoRefutation();
    }
  }

  private record Case<S>(Model<S> model, History history, long seed) {
    int[] ids() {
      return IntStream.range(0, history.size()).toArray();
    }

    /** The first passes merge the most, the later ones rely on the other rules alone. */
    void demandNoRefutation() {
      List<Operation> counting =
          history.operations().stream().filter(it -> Replay.counts(model, it)).toList();
      Requests requests = new Requests(LockKind.of(model, history, ids()).orElseThrow(), counting);
      List<RefutingSweep<S>> refuters = new ArrayList<>(RefutingSweep.allOf(model, requests));
      for (int position : cuts(requests)) {
        refuters.addAll(
            RefutingSweep.allOf(
                model, new Requests(requests.kind, Loosening.from(requests, position))));
      }
      for (RefutingSweep<S> refuter : refuters) {
        while (!refuter.hasGivenUp() && refuter.effort().variants() <= 4) {
          refuter.advance();
          demand(!refuter.hasRefuted(), "a refutation of a valid history");
        }
      }
    }

    /** A random position, and in a read-write lock the one after each grant. */
    private int[] cuts(Requests requests) {
      return IntStream.concat(
              IntStream.of(new SplittableRandom(seed).nextInt(history.events())),
              requests.answered.stream()
                  .filter(it -> requests.kind == LockKind.SHARED && it.role() == Request.Role.GRANT)
                  .mapToInt(it -> it.operation().returnedAt() + 1))
          .toArray();
    }

    void demandContradictory(Finding finding, Replay.Route prefix) {
      Counterexample why = finding.counterexample(model, history, ids(), prefix);
      if (seed % 4 > 0) {
        // With most answers in doubt there are many more orders to try.
        return;
      }
      boolean fits =
          EveryOrder.exists(
              model.name(), history, id -> Arrays.binarySearch(why.minimal(), id) < 0);
      demand(!fits, "a counterexample that is possible: " + why.summary());
    }

    void demand(boolean condition, String found) {
      if (!condition) {
        String operations =
            history.operations().stream()
                .map(Operation::toString)
                .collect(Collectors.joining("\n  "));
        throw new AssertionError(
            "%s: %s, seed %s%n  %s".formatted(found, model.name(), seed, operations));
      }
    }
  }
}
