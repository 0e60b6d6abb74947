package io.holdfast.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.hosts.ProcessTable.Entry;
import io.holdfast.chaos.hosts.ProcessTable.Server;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerLifeTest {
  private final ServerLife life = new ServerLife();
  private boolean ready = true;

  private static Entry process(int pid, int session) {
    return new Entry(
        pid, "server", Condition.RUNNING, 1, Integer.toString(session), pid + ":" + pid);
  }

  /** Whether a look shows that a process has certainly ended. */
  private boolean look(Entry... processes) {
    return compare(processes).filter(it -> !it.mayHaveDaemonized()).isPresent();
  }

  /** A look at which {@code find} prints the first process. Process 5 is a shell's loop. */
  private Optional<ServerLife.Ended> compare(Entry... processes) {
    Optional<Server> found =
        Optional.of(List.of(processes)).filter(it -> !it.isEmpty()).map(Server::new);
    List<Entry> live = Stream.concat(Stream.of(process(5, 5)), Stream.of(processes)).toList();
    return life.compare(live, found, 0, ready);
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

    assertThat(life.compare(List.of(process(10, 1)), Optional.empty(), 0, true)).isEmpty();
    assertThat(look(process(10, 1))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1, 11, true", "1, 5, true", "5, 11, true", "5, 5, false"})
  void startingServerMayBeReplacedOnceByADetachedProcess(int parent, int session, boolean excused) {
    ready = false;
    for (int start = 0; start < 2; start++) {
      life.resume();
      look(process(10, 5));
      Entry next = new Entry(11, "server", Condition.RUNNING, parent, "" + session, "11:11");

      assertThat(compare(next).orElseThrow().mayHaveDaemonized()).isEqualTo(excused);
      assertThat(compare(process(12, 12)).orElseThrow().mayHaveDaemonized()).isEqualTo(!excused);
      assertThat(look(process(13, 13))).isTrue();
      life.suspend();
    }
  }

  @Test
  void serverThatWasSeenAfterThePeerBecameReadyMayNotDaemonize() {
    ready = false;
    look(process(10, 5));
    ready = true;
    assertThat(look(process(12, 12))).isFalse();
    life.resume();
    assertThat(look(process(13, 13))).isTrue();
  }

  @Test
  void listenerBelowASupervisorIsFollowedAndItsWorkersAreNot() {
    Entry supervisor = process(10, 1);
    look(supervisor, process(11, 1), process(12, 1));
    life.identify("12:12\n11:11");

    assertThat(look(supervisor, process(11, 1), process(13, 1))).isFalse();
    assertThat(look(supervisor, process(14, 1))).isTrue();
    assertThat(life.needsListener(new Server(List.of(supervisor, process(14, 1))))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"11:11, true", "10:10, false"})
  void serverBelowASupervisorIsKnownByItsCommandLineBeforeItListens(String owner, boolean ends) {
    look(process(10, 1), process(11, 1));
    life.identify(owner + "\n10:10 700 30\n11:11 700 30");
    life.suspend();
    life.resume();
    Entry main = process(20, 1);
    look(main, process(21, 1));
    life.identify("20:20 700 30\n21:21 555 12");
    assertThat(look(main, process(22, 1), process(23, 1))).as("a helper has ended").isFalse();
    life.identify("20:20 700 30\n22:22 700 30\n23:23 700 30");
    assertThat(life.needsListener(new Server(List.of(main, process(22, 1))))).isTrue();
    assertThat(look(main, process(22, 1))).as("a worker has ended").isFalse();

    assertThat(look(main, process(24, 1))).isEqualTo(ends);
  }
}
