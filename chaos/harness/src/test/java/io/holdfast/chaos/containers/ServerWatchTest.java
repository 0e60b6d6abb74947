package io.holdfast.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.chaos.cluster.ClusterUnderTest.Exit;
import io.holdfast.chaos.cluster.Listeners;
import io.holdfast.chaos.nemesis.Readiness;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The container is a few fields, and its scripts get the answers that a test sets. */
class ServerWatchTest {
  private final BlockingQueue<Exit> exits = new LinkedBlockingQueue<>();
  private volatile Optional<String> endedHow = Optional.empty();
  private volatile String owner = "1:5";
  private volatile String state = "runs";
  private final ServerWatch watch =
      new ServerWatch(
          2,
          7000,
          new ServerWatch.Container() {
            @Override
            public Optional<String> endedHow() {
              return endedHow;
            }

            @Override
            public Optional<String> run(String user, String script) {
              if (script.equals(Listeners.sockets(List.of(7000)))) {
                return Optional.of("10001 4711");
              }
              return Optional.of(user.equals("10001") ? owner : state);
            }

            @Override
            public void launch(String user, String script) {}

            @Override
            public String log() {
              return "started\n".repeat(100) + "ABORT\n";
            }
          });

  @AfterEach
  void close() {
    watch.close();
  }

  @Test
  void containerThatExitsIsReportedOnceUnlessTheHarnessEndedIt() throws InterruptedException {
    watch.follow(exits::add);
    watch.expectEnd();
    endedHow = Optional.of("code 137");
    watch.look();
    assertThat(exits).isEmpty();
    endedHow = Optional.empty();
    watch.started();

    endedHow = Optional.of("code 134");
    watch.expectEnd();
    watch.look();

    assertThat(exits).map(Exit::peer, Exit::how).containsExactly(tuple(2, "code 134"));
    assertThat(exits.remove().log()).endsWith("ABORT").hasLineCount(15);
  }

  @Test
  void serverBelowASupervisorIsFollowed() throws Exception {
    owner = "9:70\n8:60";
    state = "gone";
    watch.follow(exits::add);

    Optional<Exit> exit =
        Readiness.catchMoment(
            Duration.ofMinutes(1),
            () -> {
              watch.look();
              return Optional.ofNullable(exits.poll());
            });

    assertThat(exit).map(Exit::how).contains("process 8 in its container is gone");
  }
}
