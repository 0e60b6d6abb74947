package io.holdfast.chaos.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.sim.SimAttack;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class BugHunterTest {
  private static final int SEEDS = 20;
  private static final List<SimAttack> ATTACKS = List.of(SimAttack.values());
  private static final Catalogue CATALOGUE = Catalogue.find();
  private static final BugHunter HUNTER =
      new BugHunter(Planter.of(CATALOGUE), 1, System.err::println);

  /**
   * Most seeds, or most with cached locks or jobs, find these, so it does not matter if seeds
   * shift.
   */
  @ParameterizedTest
  @CsvSource({
    "M04, I12",
    "M09, I9",
    "L11, I16",
    "B06, quorum",
    "K01, cached-recall",
    "K04, cached-lease"
  })
  void thePlantedBugIsFoundWithinAFewSeeds(String name, String check) {
    PlantedBug bug = CATALOGUE.named(name);
    Hunt hunt = HUNTER.hunt(bug, ATTACKS, List.of(1L), SEEDS);
    // In some seeds, another check notices the bug first.
    while (!hunt.checks().contains(check)
        && hunt.finding().filter(it -> it.seed() < SEEDS).isPresent()) {
      long tried = hunt.finding().orElseThrow().seed();
      hunt = HUNTER.hunt(bug, ATTACKS, List.of(tried + 1), SEEDS - (int) tried);
    }
    assertThat(hunt.checks()).containsExactly(check);
  }

  @ParameterizedTest
  @CsvSource({"L23, ordered", "C07, applications", "J02, period", "K03, cached-recall"})
  @Tag("nightly")
  void soIsOneWhoseSeedsTakeLonger(String name, String check) {
    thePlantedBugIsFoundWithinAFewSeeds(name, check);
  }

  @ParameterizedTest
  @CsvSource({
    "C16, load",
    "C17, failover",
    "C18, progress",
    "F14, liveness",
    "J14, job-run",
    "J15, period-answer",
    "J16, period",
    "J17, job-report",
    "J18, job-report",
    "J19, abandoned",
    "J20, job-run",
    "J21, job-run",
    "J22, period",
    "J23, period",
    "W01, slow-link",
    "W02, slow-link",
    "W03, slow-link",
    "W04, slow-link",
    "W05, majority",
    "W06, majority",
    "W07, majority"
  })
  @Tag("nightly")
  void aBugThatOnlyKeepsWorkFromBeingDoneIsFound(String name, String check) {
    Hunt hunt = HUNTER.hunt(CATALOGUE.named(name), ATTACKS, List.of(1L), 200);
    assertThat(hunt.checks()).containsExactly(check);
  }

  @Test
  @Tag("nightly")
  void aReuseAfterTheAlarmIsFoundWithinManySeeds() {
    Hunt hunt = HUNTER.hunt(CATALOGUE.named("K02"), ATTACKS, List.of(1L), 200);
    assertThat(hunt.checks()).containsExactly("cached-alarm");
  }

  @Test
  @Tag("nightly")
  void aStaleReadThatCountsAsServiceIsFoundByTheFailureOfOnePeer() {
    Hunt hunt = HUNTER.hunt(CATALOGUE.named("C15"), ATTACKS, List.of(1L), 200);
    assertThat(hunt.checks()).containsExactly("failover");
  }

  @Test
  @Tag("nightly")
  void aBugThatItsOwnAttackMissesMeetsTheOthers() {
    // Only applications release a group of leases as a whole.
    PlantedBug real = CATALOGUE.named("C07");
    PlantedBug misfiled =
        new PlantedBug(
            "X02", "t", "b", "s", PlantedBug.Attack.SIMULATION, real.campaign(), "", real.edits());

    Hunt hunt = HUNTER.hunt(misfiled, ATTACKS, List.of(1L), SEEDS);

    assertThat(hunt.checks()).singleElement().asString().endsWith("(attack applications)");
  }

  @Test
  void aSeedThatAlsoFailsWithoutTheBugDoesNotFindIt() {
    BiFunction<String, Long, List<String>> faulty = (attack, seed) -> List.of("I1", "two leaders");
    List<String> warnings = new ArrayList<>();
    Hunt.Probe probe =
        new BugHunter(Planter.of(CATALOGUE), 1, warnings::add)
            .probe(
                faulty,
                (attack, seed) -> seed == 1 ? List.of("liveness", "no leader") : null,
                SimAttack.SIMULATION,
                true);

    assertThat(probe.run(1)).isEmpty();
    assertThat(probe.run(2)).map(Finding::check).contains("I1");
    assertThat(warnings).singleElement().asString().contains("seed 1", "liveness");
  }

  @Test
  void aBugOutsideTheSourcesCannotBePlanted() {
    Edit edit = new Edit("docs/index.md", List.of("a"), List.of("b"));
    PlantedBug bug =
        new PlantedBug(
            "X01",
            "t",
            "b",
            "s",
            PlantedBug.Attack.SIMULATION,
            new PlantedBug.Campaign("", ""),
            "",
            List.of(edit));
    assertThatThrownBy(() -> HUNTER.hunt(bug, ATTACKS, List.of(1L), SEEDS))
        .isInstanceOf(PlantedBugException.class)
        .hasMessageContaining("docs/index.md");
  }
}
