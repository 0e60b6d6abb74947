package io.holdfast.dist;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.http.HttpApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The members of a cluster follow its pods, and no lock is lost or granted twice meanwhile. Runs at
 * night, because it starts many processes.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slow")
class StatefulSetTest {
  @TempDir private Path folder;

  @Test
  @Tag("nightly")
  void locksStayWhileTheSetGrowsShrinksMovesAndLosesADisk() throws Exception {
    try (LocalStatefulSet set = new LocalStatefulSet(folder)) {
      set.scale(3);
      long session = set.call("/v1/sessions", "ttlMillis", 600_000).path("session").asLong();
      set.call("/v1/locks/held/acquire", "session", session);
      assertThat(set.voters(3)).containsExactly(1, 2, 3);

      set.scale(5);
      assertThat(set.voters(5)).containsExactly(1, 2, 3, 4, 5);
      set.scale(3);
      assertThat(set.voters(3)).containsExactly(1, 2, 3);
      set.loseDisk(4);
      set.scale(5);
      assertThat(set.voters(5))
          .as("a removed number is never used again, on an old disk or a new one")
          .containsExactly(1, 2, 3, 104, 105);

      set.replaceAll();
      assertThat(set.voters(5)).containsExactly(1, 2, 3, 104, 105);
      set.loseNode(1);
      assertThat(set.voters(5)).containsExactly(1, 2, 3, 104, 105);
      set.scale(1);
      assertThat(set.voters(1)).containsExactly(1);

      HttpApi service = set.service();
      JsonNode lock = service.call("GET", "/v1/locks/held", null, Duration.ZERO);
      assertThat(lock.at("/holders/0/session").asLong()).isEqualTo(session);
      assertThat(lock.path("token").asLong()).isEqualTo(1);
    }
  }

  @Test
  void podsThatLostAllDisksBeginNoSecondCluster() throws Exception {
    try (LocalStatefulSet set = new LocalStatefulSet(folder)) {
      set.scale(1);
      assertThat(set.voters(1)).containsExactly(1);
      set.awaitFounded();
      set.loseNode(0);
      String told = "this disk is empty and no leader responds";
      await("the pod refuses").untilAsserted(() -> assertThat(set.log(0)).contains(told));
      assertThat(set.log(0)).contains("restore a backup", "holdfast-founded");
    }
  }
}
