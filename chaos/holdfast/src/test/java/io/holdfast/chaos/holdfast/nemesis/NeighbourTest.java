package io.holdfast.chaos.holdfast.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixtures.Waits;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class NeighbourTest {
  @Test
  void answersCountAlsoAfterTheWaitForTheirPeerHasEnded() throws Exception {
    Neighbour first = new Neighbour("127.0.0.1:0", 1);
    Neighbour second = new Neighbour("127.0.0.1:0", 1);
    FutureTask<Long> answers =
        new FutureTask<>(() -> Neighbour.awaitAnswers(List.of(first, second)));
    Thread waiting = new Thread(answers);
    first.count();
    waiting.start();
    Waits.await("the wait for the second peer")
        .until(waiting::getState, Thread.State.TIMED_WAITING::equals);

    first.count();
    second.count();

    assertThat(answers.get()).isEqualTo(3);
  }
}
