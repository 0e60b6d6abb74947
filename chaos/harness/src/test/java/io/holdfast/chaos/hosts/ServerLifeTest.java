package io.holdfast.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.hosts.ProcessTable.Entry;
import io.holdfast.chaos.hosts.ProcessTable.Server;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServerLifeTest {
  private final ServerLife life = new ServerLife();
  private boolean ready = true;

  private static Entry process(int pid, int session) {
    return new Entry(
        pid, "server", Condition.RUNNING, 1, Integer.toString(session), pid + ":" + pid);
  }

  /** A look at which {@code find} prints the first process. Returns whether one has ended. */
  private boolean look(Entry... processes) {
    Optional<Server> found =
        Optional.of(List.of(processes)).filter(it -> !it.isEmpty()).map(Server::new);
    Set<String> live = Stream.of(processes).map(Entry::identity).collect(Collectors.toSet());
    return life.compare(live, found, 0, ready).isPresent();
  }

  @Test
  void exactlyTheEndsThatTheHarnessDidNotCauseAreReported() {
    SplittableRandom random = new SplittableRandom(1);
    int pid = 10;
    look(process(pid, pid));
    for (int step = 0; step < 2_000; step++) {
      boolean byHarness = random.nextBoolean();
      if (byHarness) {
        life.suspend();
        assertThat(look(process(pid, pid))).as("it is still stopping").isFalse();
        assertThat(look(process(++pid, pid))).as("a supervisor was faster than 'stop'").isFalse();
      }
      int reports = random.nextBoolean() && look() ? 1 : 0;
      life.resume();
      reports += look(process(++pid, pid)) ? 1 : 0;
      reports += look(process(pid, pid)) ? 1 : 0;

      assertThat(reports).isEqualTo(byHarness ? 0 : 1);
    }
  }

  @Test
  void findThatPrintsNothingForAMomentIsNoEnd() {
    look(process(10, 1));

    assertThat(life.compare(Set.of("10:10"), Optional.empty(), 0, true)).isEmpty();
    assertThat(look(process(10, 1))).isFalse();
  }

  @Test
  void startingServerMayDaemonizeButNotCrashUnderItsSupervisor() {
    ready = false;
    look(process(10, 5));
    assertThat(look(process(11, 5))).isTrue();
    ready = true;
    assertThat(look(process(12, 12))).isFalse();
    assertThat(look(process(13, 13))).isTrue();
  }

  @Test
  void listenerBelowASupervisorIsFollowedAndItsWorkersAreNot() {
    Entry supervisor = process(10, 1);
    look(supervisor, process(11, 1), process(12, 1));
    life.listens("11:11");

    assertThat(look(supervisor, process(11, 1), process(13, 1))).isFalse();
    assertThat(look(supervisor, process(14, 1))).isTrue();
    assertThat(life.needsListener(new Server(List.of(supervisor, process(14, 1))))).isTrue();
  }
}
