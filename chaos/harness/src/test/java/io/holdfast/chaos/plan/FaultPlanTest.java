package io.holdfast.chaos.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.report.RunFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultPlanTest {
  private static final List<String> KINDS = List.of("kill", "pause", "partition");
  private static final long EVERY = 10_000;

  @Test
  void sameSeedGivesTheSamePlanAndAnotherSeedAnother() {
    FaultPlan plan = FaultPlan.draw(KINDS, 5_000, 60_000, EVERY, 7, 1);

    assertThat(FaultPlan.draw(KINDS, 5_000, 60_000, EVERY, 7, 1)).isEqualTo(plan);
    assertThat(FaultPlan.draw(KINDS, 5_000, 60_000, EVERY, 8, 1)).isNotEqualTo(plan);
  }

  @Test
  void everyKindComesOnceBeforeAnyComesTwice() {
    List<Planned> faults = FaultPlan.draw(KINDS, 4_000, 64_000, EVERY, 3, 1).faults();

    assertThat(faults).hasSize(6);
    assertThat(faults.subList(0, 3).stream().map(Planned::nemesis))
        .containsExactlyInAnyOrderElementsOf(KINDS);
  }

  @Test
  void faultsLieBetweenWarmUpAndHealingAndNeverOverlap() {
    for (long seed = 0; seed < 200; seed++) {
      long free = 5_000;
      for (Planned fault : FaultPlan.draw(KINDS, 5_000, 25_000, EVERY, seed, 1).faults()) {
        assertThat(fault.atMillis()).isGreaterThanOrEqualTo(free);
        assertThat(fault.lastsMillis()).isPositive();
        free = fault.atMillis() + fault.lastsMillis();
      }
      assertThat(free).isLessThan(25_000);
    }
  }

  @Test
  void faultsThatComeSeldomLastLonger() {
    List<Planned> faults = FaultPlan.draw(KINDS, 5_000, 125_000, 40_000, 9, 1).faults();

    assertThat(faults).hasSize(3);
    assertThat(faults)
        .allSatisfy(fault -> assertThat(fault.lastsMillis()).isBetween(14_000L, 24_000L));
  }

  @Test
  void noFaultsGiveAnEmptyPlan() {
    assertThat(FaultPlan.draw(List.of(), 5_000, 60_000, EVERY, 1, 1).faults()).isEmpty();
  }

  @Test
  void overlapAddsLanesToThePlanWithoutIt() {
    List<List<Planned>> lanes = FaultPlan.draw(KINDS, 5_000, 60_000, EVERY, 7, 3).lanes();

    assertThat(lanes).hasSize(3).doesNotHaveDuplicates();
    assertThat(lanes.get(0)).isEqualTo(FaultPlan.draw(KINDS, 5_000, 60_000, EVERY, 7, 1).faults());
  }

  @Test
  void readsWhatARunWroteAlsoWithoutLanes(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("schedule.json");
    FaultPlan plan = FaultPlan.draw(KINDS, 5_000, 60_000, EVERY, 7, 2);
    RunFolder.writeJson(file, plan);
    assertThat(FaultPlan.read(file)).isEqualTo(plan);

    Files.writeString(
        file, "{\"faults\":[{\"nemesis\":\"kill\",\"atMillis\":1,\"lastsMillis\":2,\"seed\":3}]}");
    assertThat(FaultPlan.read(file).faults()).containsExactly(new Planned("kill", 1, 2, 3, 0));

    List<String> warnings = new ArrayList<>();
    FaultPlan.read(file, warnings::add);
    Files.writeString(file, Files.readString(file).replace("\"atMillis\":1", "\"atMillis\":null"));
    assertThat(FaultPlan.read(file, warnings::add).faults().get(0).atMillis()).isZero();
    assertThat(warnings).singleElement().asString().contains("no atMillis, so it begins at 0");

    Files.writeString(file, "{\"faults\":[{\"nemesis\":\"kill\"}]}");
    assertThatThrownBy(() -> FaultPlan.read(file)).hasMessageContaining("lastsMillis from 1");
  }
}
