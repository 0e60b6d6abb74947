package io.holdfast.chaos.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Exit;
import io.holdfast.chaos.nemesis.Readiness;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ProcessExitsTest {
  @TempDir private Path folder;

  @Test
  void peerThatEndsByItselfIsReportedWithItsLogAndOneThatIsEndedIsNot() throws Exception {
    List<Exit> exits = new CopyOnWriteArrayList<>();
    try (ProcessCluster cluster =
        ProcessCluster.plan(1, folder.resolve("peers"), List.of(), Optional.empty())) {
      assertThat(cluster.followExits(exits::add)).isEmpty();
      cluster.start(1);
      cluster.kill(1);
      cluster.start(1);
      cluster.stop(1);
      cluster.lookForExits();
      assertThat(exits).isEmpty();

      cluster.setEnvironment(1, Map.of("JAVA_TOOL_OPTIONS", "-XX:+NoSuchOption"));
      cluster.start(1);

      assertThat(Readiness.catchMoment(Duration.ofMinutes(1), () -> exits.stream().findFirst()))
          .isPresent();
    }
    assertThat(exits).map(Exit::how).containsExactly("it exited with code 1");
    assertThat(exits.get(0).log()).contains("NoSuchOption");
  }
}
