package io.holdfast.dist;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.http.HttpApi;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
      long token =
          set.call("/v1/locks/held/acquire", "session", session).required("token").asLong();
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
      assertThat(lock.path("token").asLong()).isEqualTo(token);
    }
  }

  @Test
  void podsThatLostAllDisksBeginNoSecondCluster() throws Exception {
    try (LocalStatefulSet set = new LocalStatefulSet(folder)) {
      set.scale(1);
      assertThat(set.voters(1)).containsExactly(1);
      set.awaitFounded(0);
      long before = nextToken(set);
      set.loseNode(0);
      String told = "this disk is empty and no leader responds";
      await("the pod refuses").untilAsserted(() -> assertThat(set.log(0)).contains(told));
      assertThat(set.log(0)).contains("restore a backup");

      set.requestRestore(1, "nothing", 0);
      set.awaitFounded(1);
      assertThat(nextToken(set)).isGreaterThan(before);
    }
  }

  @Test
  void aPodLeavesAfterARotationOfItsTokenAndThroughABusyApiServer() throws Exception {
    try (LocalStatefulSet set = new LocalStatefulSet(folder)) {
      set.setToken("the-former-token");
      set.scale(2);
      assertThat(set.voters(2)).hasSize(2);
      set.awaitReady();
      set.setToken("the-current-token");
      for (int pod : List.of(0, 1)) {
        await("the pod reloads").until(() -> set.log(pod).contains("reloaded principals"));
      }

      set.refuseNext(6);
      set.scale(1);

      assertThat(set.log(1)).contains("429", "has left the cluster");
      assertThat(set.voters(1)).containsExactly(1);
    }
  }

  private enum Event {
    RESTART,
    EMPTY_IDENTITY,
    LOSE_A_MINORITY,
    RESTORE_A_BACKUP,
    RESTORE_A_VOLUME,
    RESTORE_NOTHING,
    DROP_VALUES
  }

  /** {@code -Dholdfast.seed=N} repeats an order. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("nightly")
  void tokensRiseThroughEventsInAnyOrder(int replicas) throws Exception {
    long seed = Long.getLong("holdfast.seed", new Random().nextLong());
    System.out.println("holdfast.seed=" + seed);
    Random random = new Random(seed);
    List<Event> events = new ArrayList<>(List.of(Event.values()));
    Collections.shuffle(events, random);
    try (LocalStatefulSet set = new LocalStatefulSet(folder)) {
      set.scale(replicas);
      set.awaitFounded(0);
      long token = nextToken(set);
      Path backup = folder.resolve("backup");
      set.saveBackup(backup);
      int restores = 0;
      for (Event event : events) {
        int pod = random.nextInt(replicas);
        List<Integer> all = IntStream.range(0, replicas).boxed().toList();
        int restoresBefore = restores;
        switch (event) {
          case RESTART -> set.replaceAll();
          case EMPTY_IDENTITY -> {
            Path home = set.disk(pod).resolve(restores == 0 ? "" : "restore-" + restores);
            Files.write(home.resolve("identity"), new byte[0]);
            set.replaceAll();
          }
          case LOSE_A_MINORITY -> set.loseNodes(replicas == 1 ? List.of() : List.of(pod));
          case RESTORE_A_BACKUP -> {
            set.loseNodes(all);
            set.requestRestore(++restores, "backup", pod);
            Files.copy(
                backup,
                Files.createDirectories(set.disk(pod)).resolve("restore-" + restores + ".backup"));
          }
          case RESTORE_A_VOLUME -> {
            set.loseNodes(all.stream().filter(other -> other != pod).toList());
            set.requestRestore(++restores, "volume", pod);
          }
          case RESTORE_NOTHING -> set.requestRestore(++restores, "nothing", pod);
          case DROP_VALUES -> {
            set.dropRestoreValues();
            set.replaceAll();
          }
        }
        set.awaitFounded(restores);
        set.awaitReady();
        assertThat(set.voters(replicas)).hasSize(replicas);
        long next = nextToken(set);
        if (restores == restoresBefore) {
          assertThat(next).as("%s of %s", event, events).isEqualTo(token + 1);
        } else {
          assertThat(next).as("%s of %s", event, events).isGreaterThan(token);
        }
        token = next;
      }
    }
  }

  private static long nextToken(LocalStatefulSet set) throws InterruptedException {
    long session = set.call("/v1/sessions", "ttlMillis", 600_000).path("session").asLong();
    long token = set.call("/v1/locks/job/acquire", "session", session).required("token").asLong();
    set.service().call("DELETE", "/v1/sessions/" + session, null, Duration.ZERO);
    return token;
  }
}
