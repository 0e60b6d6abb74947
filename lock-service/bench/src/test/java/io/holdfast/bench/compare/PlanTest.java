package io.holdfast.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class PlanTest {
  static Plan plan(String... arguments) {
    return CommandLine.populateCommand(new CompareCommand(), arguments).plan();
  }

  @Test
  void withoutOptionsOnlyThroughputIsMeasured() {
    assertThat(plan().allArrivals()).isEmpty();
    assertThat(plan().trials()).isEqualTo(new Plan.Trials(3, 0, 0, 0));
  }

  @Test
  void aBaselineIsComparedInArrivalsFailoversAndRestartsToo() {
    Plan plan = plan("--baseline", "other");

    assertThat(plan.parts())
        .containsExactly(
            Part.COLD,
            Part.COLD_ARRIVALS,
            Part.THROUGHPUT,
            Part.ARRIVALS,
            Part.FAILOVER,
            Part.RESTART);
    assertThat(plan.allArrivals())
        .map(Load::toString)
        .containsExactly("arrivals-20-cold", "arrivals-100", "arrivals-1000");
    assertThat(plan.trials()).isEqualTo(new Plan.Trials(3, 30, 5, 5));
  }

  @Test
  void failoversSetsBothSignalsUnlessOneHasItsOwnCount() {
    assertThat(plan("--failovers", "2").trials()).isEqualTo(new Plan.Trials(3, 2, 2, 0));
    assertThat(plan("--failovers", "2", "--stops", "0").trials())
        .isEqualTo(new Plan.Trials(3, 2, 0, 0));
  }

  @Test
  void theShortestAndTheLongestDelayMakeTheUnevenCase() {
    Plan plan = plan("--delays", "0.5,10,2");

    assertThat(plan().parts()).doesNotContain(Part.ZONES);
    assertThat(plan.parts()).contains(Part.ZONES);
    assertThat(plan.zones().networks())
        .map(Network::title)
        .containsExactly(
            "10 ms",
            "2 ms",
            "0.5 ms",
            "10 ms, one follower at 0.5 ms",
            "10 ms, while the near follower fails",
            "10 ms, without the near follower");
    assertThat(plan.zones().networks())
        .filteredOn(it -> it.isMajorityNear(3))
        .containsExactly(new Network(Network.Kind.UNEVEN, 10_000, 500));
    assertThat(plan.zones().networks()).noneMatch(it -> it.isMajorityNear(5));
    assertThat(plan("--delays", "50").zones().networks()).containsExactly(Network.even(50_000));
  }

  @Test
  void onlyTheFailureOfTheNearFollowerIsLimitedToOneRound() {
    assertThat(plan("--delays", "1,10").zones().networks())
        .filteredOn(it -> !it.isRepeatable())
        .map(Network::title)
        .containsExactly("10 ms, while the near follower fails");
  }

  @Test
  void wrongZonesAreRefusedByName() {
    assertThatThrownBy(() -> plan("--peers", "2")).hasMessageContaining("--peers must be from 3");
    assertThatThrownBy(() -> plan("--delays", "NaN")).hasMessageContaining("--delays must be");
    assertThatThrownBy(() -> plan("--parts", "delay", "--delays", "10"))
        .hasMessageContaining("need zones in --parts");
    assertThatThrownBy(() -> plan("--parts", "zones", "--systems", "redis-memory"))
        .hasMessageContaining("needs holdfast, zookeeper or etcd");
    assertThat(plan("--parts", "zones", "--systems", "redis-memory,etcd").parts())
        .containsExactly(Part.ZONES);
  }

  @Test
  void aGivenListReplacesItsDefault() {
    assertThat(plan().pairs()).map(Load::toString).containsExactly("1x1", "16x16", "64x64", "16x1");
    assertThat(plan("--columns", "2x1").pairs()).containsExactly(new Load.Pairs(2, 1));
  }

  @Test
  void burstsRunOnlyOnRequest() {
    assertThat(plan().parts()).doesNotContain(Part.BURST);
    assertThat(plan("--full").parts())
        .hasSize(Part.values().length - 7)
        .doesNotContain(Part.BURST, Part.AGEING, Part.SCALE, Part.LINKS)
        .doesNotContain(Part.LIGHT, Part.COMMANDS, Part.LIBRARIES);
    assertThat(plan("--full", "--bursts", "1").parts())
        .hasSize(Part.values().length - 6)
        .contains(Part.BURST);
    assertThat(plan("--baseline", "other", "--bursts", "5").parts())
        .contains(Part.BURST, Part.COLD);
    assertThat(plan("--parts", "burst", "--burst-hosts", "0", "--burst-tls-hosts", "7").bursts())
        .isEqualTo(new BurstPlan(List.of(new BurstPlan.Fleet(7, true)), 5));
  }

  @Test
  void wrongBurstsAreRefusedByName() {
    assertThatThrownBy(() -> plan("--burst-hosts", "-1"))
        .hasMessageContaining("--burst-hosts must");
    assertThatThrownBy(() -> plan("--parts", "cold", "--bursts", "1"))
        .hasMessageContaining("need burst in --parts");
    assertThatThrownBy(() -> plan("--parts", "burst", "--systems", "hazelcast"))
        .hasMessageContaining("burst needs holdfast, zookeeper or etcd");
  }

  @Test
  void historiesNeedAFolderAndThePartThatChecksThem() {
    assertThat(plan("--parts", "commands", "--histories", ".").histories()).isPresent();
    assertThatThrownBy(() -> plan("--histories", ".")).hasMessageContaining("commands in --parts");
    assertThatThrownBy(() -> plan("--parts", "commands", "--histories", "pom.xml"))
        .hasMessageContaining("--histories needs a folder");
  }

  @Test
  void aWrongCountOrRateIsRefusedByName() {
    assertThatThrownBy(() -> plan("--kills", "-1")).hasMessageContaining("--kills must be 0");
    assertThatThrownBy(() -> plan("--arrivals", "0")).hasMessageContaining("--arrivals: '0'");
  }

  @Test
  void wrongLinksAndScalesAreRefusedByName() {
    assertThatThrownBy(() -> plan("--parts", "ageing", "--baseline", "other"))
        .hasMessageContaining("measure no --baseline");
    assertThatThrownBy(() -> plan("--link-kilobits", "0"))
        .hasMessageContaining("--link-kilobits must be 1");
    assertThatThrownBy(() -> plan("--scale-locks", "-1"))
        .hasMessageContaining("--scale-locks must be 0");
    assertThatThrownBy(() -> plan("--parts", "links", "--systems", "zookeeper"))
        .hasMessageContaining("links needs holdfast, holdfast-secured or etcd");
    assertThatThrownBy(() -> plan("--parts", "ageing", "--systems", "etcd"))
        .hasMessageContaining("ageing needs holdfast in --systems");
  }
}
