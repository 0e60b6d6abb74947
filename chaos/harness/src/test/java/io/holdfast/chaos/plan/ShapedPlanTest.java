package io.holdfast.chaos.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.nemesis.CommonNemeses;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShapedPlanTest {
  private static final List<String> USUAL = List.of("kill", "pause", "partition");
  private static final long LEAD = 5_000;
  private static final long TTL = Load.DEFAULT.sessionTtl().toMillis();

  @TempDir private Path folder;
  private SystemFile system;
  private List<Nemesis> known = CommonNemeses.all();
  private int peers = 3;
  private boolean isPinned;
  private String on = "memory";
  private long limitSeconds = 60;
  private List<String> kinds = USUAL;

  @BeforeEach
  void describe() throws IOException {
    String descriptor =
        """
        {"name": "toy", "image": "toy", "peers": 3, "command": [], "port": 1, "driver": "cat", "promises": []}""";
    system = SystemFile.read(Files.writeString(folder.resolve("toy.json"), descriptor));
  }

  private RunSettings run(long seed) {
    return new RunSettings(
        system,
        new Driver(isPinned),
        on,
        peers,
        List.of(),
        kinds,
        Duration.ofSeconds(limitSeconds),
        RunSettings.EVERY,
        Load.DEFAULT,
        seed,
        folder,
        "",
        List.of(),
        system.name(),
        Map.of());
  }

  private FaultPlan plan(long seed, int overlap, String... shapes) {
    return new Schedule.Drawn(overlap, Shape.named(List.of(shapes)), Optional.empty())
        .draft(nemeses(), run(seed), LEAD)
        .plan();
  }

  private Draft draft(long seed, Optional<Duration> scenes) {
    return new Schedule.Drawn(1, Set.of(), scenes).draft(nemeses(), run(seed), LEAD);
  }

  private record Driver(boolean staysAtOnePeer) implements LockDriver.Factory {
    @Override
    public Set<Capability> capabilities() {
      return Set.of();
    }

    @Override
    public LockDriver open(List<String> endpoints, ClientOptions options, Executor loop) {
      throw new UnsupportedOperationException("a plan opens no client");
    }
  }

  private List<Nemesis> nemeses() {
    return known.stream().filter(it -> kinds.contains(it.name())).toList();
  }

  private static Stream<Planned> of(FaultPlan plan, Shape shape) {
    return plan.faults().stream().filter(it -> it.shape() == shape);
  }

  @Test
  void everyDefaultPlanHasEveryShapeAndASpacedFaultOfEachKind() {
    for (long seed = 0; seed < 500; seed++) {
      FaultPlan plan = plan(seed, 1);

      assertThat(plan).isEqualTo(plan(seed, 1));
      assertThat(plan.faults()).map(Planned::shape).contains(Shape.values());
      for (Shape shape : List.of(Shape.SPACED, Shape.BRIEF, Shape.ALL_PEERS)) {
        assertThat(of(plan, shape).map(Planned::nemesis)).containsAll(USUAL);
      }
      assertThat(of(plan, Shape.SPACED)).allMatch(it -> it.lastsMillis() > TTL);
      assertThat(of(plan, Shape.LONG)).allMatch(it -> it.lastsMillis() >= 2 * TTL);
      assertThat(plan.endMillis()).isBetween(35_000L, 65_000L);
      long free = LEAD;
      for (Planned fault : plan.faults()) {
        assertThat(fault.atMillis()).isGreaterThanOrEqualTo(free);
        free = fault.endMillis();
      }
      for (List<Planned> series : FaultPlan.series(plan.faults())) {
        assertThat(series).hasSize(series.get(0).shape().isPair() ? 2 : 1);
      }
    }
  }

  @Test
  void lengthsAndGapsRangeFromMillisecondsToSeveralTtls() {
    LongSummaryStatistics lengths = new LongSummaryStatistics();
    LongSummaryStatistics gaps = new LongSummaryStatistics();
    for (long seed = 0; seed < 50; seed++) {
      List<Planned> faults = plan(seed, 1).faults();
      for (int at = 1; at < faults.size(); at++) {
        lengths.accept(faults.get(at).lastsMillis());
        gaps.accept(faults.get(at).atMillis() - faults.get(at - 1).endMillis());
      }
    }

    assertThat(List.of(lengths, gaps)).allMatch(it -> it.getMin() < 5 && it.getMax() > 2 * TTL);
  }

  @Test
  void spacedPlanIsThatOfEarlierVersionsAndTheDefaultOfShortOrOverlappingRuns() {
    assertThat(plan(7, 1, "spaced")).isEqualTo(FaultPlan.draw(USUAL, LEAD, 60_000, 10_000, 7, 1));
    assertThat(plan(7, 3)).isEqualTo(FaultPlan.draw(USUAL, LEAD, 60_000, 10_000, 7, 3));
    limitSeconds = 30;
    assertThat(plan(7, 1)).isEqualTo(FaultPlan.draw(USUAL, LEAD, 30_000, 10_000, 7, 1));
  }

  @Test
  void anySelectionGivesItsShapesAndEveryKind() {
    kinds = List.of("kill", "kill-all", "pause", "hammer", "partition", "oneway");
    SplittableRandom random = new SplittableRandom(1);
    for (int chosen = 2; chosen < 1 << Shape.values().length; chosen++) {
      int bits = chosen;
      List<Shape> shapes =
          Stream.of(Shape.values())
              .filter(it -> ((bits >> List.of(Shape.values()).indexOf(it)) & 1) == 1)
              .toList();
      limitSeconds = random.nextInt(6, 600);

      FaultPlan plan =
          plan(
              chosen,
              random.nextInt(1, 3),
              shapes.stream().map(Shape::title).toArray(String[]::new));

      List<Planned> first = plan.lanes().get(0);
      assertThat(first).map(Planned::nemesis).containsAll(kinds);
      assertThat(first.stream().filter(it -> !it.nemesis().equals("hammer")).map(Planned::shape))
          .hasSameElementsAs(shapes);
      assertThat(first.stream().filter(it -> it.nemesis().equals("hammer")))
          .allMatch(it -> it.shape() == Shape.SPACED);
    }
  }

  @Test
  void pairThatNeedsANewLeaderBeginsWithAFaultThatLeavesAMajority() {
    kinds = List.of("kill-majority", "kill-all", "pause-all", "pause");
    for (long seed = 0; seed < 100; seed++) {
      assertThat(of(plan(seed, 1), Shape.NEW_LEADER).filter(it -> !it.follows()))
          .map(Planned::nemesis)
          .containsOnly("pause");
    }
    kinds = List.of("kill-all");
    assertThat(of(plan(1, 1), Shape.NEW_LEADER)).isEmpty();
  }

  @Test
  void usersOwnHostsAreAllKilledOnlyOnRequest() {
    assertThat(new Schedule.Drawn(1).notice(nemeses(), run(1), LEAD)).isEmpty();
    known = CommonNemeses.onUsersMachines();
    assertThat(Draft.notice(plan(1, 1)))
        .contains(
            "partition, pause will also hit all peers at once, unless --shapes leaves out all-peers");
    assertThat(new Schedule.Drawn(1).notice(nemeses(), run(1), LEAD))
        .contains("no kill will hit all hosts, unless you add the fault kill-all or --shapes all");
    assertThat(new Schedule.Drawn(2).notice(nemeses(), run(1), LEAD)).isEmpty();
    for (long seed = 0; seed < 100; seed++) {
      kinds = List.of("kill", "kill-majority", "pause", "partition");
      assertThat(of(plan(seed, 1), Shape.ALL_PEERS))
          .map(Planned::nemesis)
          .containsOnly("pause", "partition");
      kinds = List.of("kill", "pause-all");
      assertThat(of(plan(seed, 1), Shape.ALL_PEERS)).map(Planned::nemesis).doesNotContain("kill");
      kinds = List.of("kill");
      assertThat(of(plan(seed, 1), Shape.ALL_PEERS)).isEmpty();
      assertThat(of(plan(seed, 1, "brief", "all-peers"), Shape.ALL_PEERS)).isNotEmpty();
      kinds = List.of("kill", "kill-all");
      assertThat(of(plan(seed, 1), Shape.ALL_PEERS)).map(Planned::nemesis).containsAll(kinds);
    }
  }

  @Test
  void scenesTakeTheLastSixthOfADefaultRunAndAreStored() throws IOException {
    isPinned = true;
    for (long seed = 0; seed < 100; seed++) {
      FaultPlan plan = plan(seed, 1);
      assertThat(plan.scenes())
          .map(it -> it.nemesis() + " " + it.atMillis() + " " + it.lastsMillis())
          .containsExactly("partition 50000 6666", "pause 56666 3334");
      assertThat(plan.withTraffic().faults()).map(Planned::shape).contains(Shape.values());
    }
    Path file = folder.resolve("schedule.json");
    RunFolder.writeJson(file, plan(1, 1));
    assertThat(FaultPlan.read(file)).isEqualTo(plan(1, 1));
  }

  @Test
  void runThatChoseItsShapesOrHasNoScenesKeepsItsPlan() {
    FaultPlan unpinned = plan(1, 1);
    assertThat(unpinned.scenes()).isEmpty();
    isPinned = true;

    assertThat(draft(1, Optional.of(Duration.ZERO)).plan()).isEqualTo(unpinned);
    assertThat(plan(1, 1, "all")).isEqualTo(unpinned);
    assertThat(plan(1, 2).scenes()).isEmpty();
    assertThat(
            new Schedule.Drawn(1, Set.of(), Optional.of(Duration.ofSeconds(31)))
                .scenesNotice(nemeses(), run(1)))
        .contains("the scenes without traffic get only half of the time limit");
    kinds = List.of("kill");
    assertThat(plan(1, 1).scenes()).isEmpty();
    assertThat(
            new Schedule.Drawn(1, Set.of(), Optional.of(Duration.ofSeconds(9)))
                .scenesNotice(nemeses(), run(1)))
        .contains("no scenes without traffic: they need the fault partition or pause");
  }

  @Test
  void usersOwnHostsGetTheFaultsOfScenesOnlyOnRequest() {
    isPinned = true;
    on = "hosts";

    assertThat(plan(1, 1).scenes()).isEmpty();
    assertThat(plan(1, 1, "all").scenes()).isEmpty();
    assertThat(draft(1, Optional.of(Duration.ofSeconds(9))).plan().scenes()).hasSize(2);
  }

  @Test
  void usersOwnHostsGetOneSceneIfBothOfItsFaultsAreNamed() throws IOException {
    isPinned = true;
    on = "hosts";
    FaultPlan without = plan(1, 1);
    addField("\"leader\": {\"http\": \"/leader\"}");
    assertThat(plan(1, 1).scenes())
        .singleElement()
        .matches(it -> it.nemesis().equals("pause") && it.lastsMillis() >= 3_000)
        .matches(it -> it.atMillis() >= plan(1, 1).withTraffic().endMillis())
        .matches(it -> it.endMillis() == limitSeconds * 1_000L);
    assertThat(draft(1, Optional.of(Duration.ZERO)).plan()).isEqualTo(without);
    kinds = List.of("kill", "pause");
    assertThat(plan(1, 1).scenes()).isEmpty();
  }

  @Test
  void firstRoundHasEveryKindAndShape() {
    limitSeconds = 600;
    for (long seed = 0; seed < 100; seed++) {
      Draft draft = draft(seed, Optional.empty());
      List<Planned> required =
          draft.plan().faults().stream().filter(it -> draft.roundOf(it) == 0).toList();
      assertThat(required).hasSize(14).map(Planned::shape).contains(Shape.values());
      assertThat(required).map(Planned::nemesis).containsAll(kinds);

      Draft spaced =
          new Schedule.Drawn(1, Set.of(Shape.SPACED), Optional.empty())
              .draft(nemeses(), run(seed), LEAD);
      assertThat(spaced.plan().faults())
          .filteredOn(it -> spaced.roundOf(it) == 0)
          .map(Planned::nemesis)
          .containsExactlyInAnyOrderElementsOf(kinds);
    }
  }

  private void addField(String field) throws IOException {
    Path file = folder.resolve("toy.json");
    String text = "{" + field + "," + Files.readString(file).substring(1);
    system = SystemFile.read(Files.writeString(folder.resolve("more.json"), text));
  }

  @Test
  void statedFailoverTimeAddsOneLongerFaultOfEachNamedKind() throws IOException {
    FaultPlan without = plan(1, 1);
    addField("\"failsOverAfter\": {\"seconds\": 60}");
    Draft draft = draft(1, Optional.empty());
    assertThat(draft.plan().faults()).filteredOn(it -> !it.outlasts()).isEqualTo(without.faults());
    assertThat(draft.plan().faults())
        .filteredOn(Planned::outlasts)
        .allMatch(it -> it.lastsMillis() == 90_000 && draft.roundOf(it) == 0)
        .map(Planned::nemesis)
        .containsExactly("pause", "partition");
    Path file = folder.resolve("schedule.json");
    RunFolder.writeJson(file, draft.plan());
    assertThat(FaultPlan.read(file)).isEqualTo(draft.plan());
    assertThat(plan(1, 1, "spaced").faults()).noneMatch(Planned::outlasts);
    peers = 1;
    assertThat(plan(1, 1).faults()).noneMatch(Planned::outlasts);
  }

  @Test
  void wrongFailoverTimeIsNamed() {
    for (String value : List.of("60", "{}", "{\"seconds\": 0}", "{\"ttls\": 1}")) {
      assertThatThrownBy(() -> addField("\"failsOverAfter\": " + value))
          .hasMessageContainingAll("failsOverAfter", "seconds");
    }
  }

  @Test
  void singlePeerGetsNoShapeThatNeedsSeveral() {
    peers = 1;

    assertThat(plan(1, 1).faults())
        .map(Planned::shape)
        .contains(Shape.SAME_PEER)
        .doesNotContain(Shape.ALL_PEERS, Shape.NEW_LEADER);
  }

  @Test
  void shapesAreStoredAndASpacedPlanHasNoNewField() throws IOException {
    Path file = folder.resolve("schedule.json");
    RunFolder.writeJson(file, plan(1, 1));
    assertThat(FaultPlan.read(file)).isEqualTo(plan(1, 1));
    assertThat(file).content().contains("\"new-leader\"");

    RunFolder.writeJson(file, plan(1, 1, "spaced"));
    assertThat(file).content().doesNotContain("shape", "follows");
  }

  @Test
  void shrinkingKeepsAPairTogetherAndJoinsNoOthers() {
    FaultPlan whole = plan(3, 1);
    List<List<Long>> pairs = pairs(whole);

    Shrinker.Result result =
        Shrinker.shrink(
            whole,
            1,
            plan -> {
              assertThat(pairs).containsAll(pairs(plan));
              return pairs(plan).contains(pairs.get(1));
            });

    assertThat(result.smallest().faults()).map(Planned::seed).isEqualTo(pairs.get(1));
  }

  private static List<List<Long>> pairs(FaultPlan plan) {
    return FaultPlan.series(plan.faults()).stream()
        .filter(it -> it.size() > 1)
        .map(it -> it.stream().map(Planned::seed).toList())
        .toList();
  }
}
