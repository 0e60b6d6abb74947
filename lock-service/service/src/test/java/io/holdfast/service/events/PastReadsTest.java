package io.holdfast.service.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Event;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.raft.PeerId;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PastReadsTest {
  private final PeerContext context =
      new PeerContext(
          new PeerId(1),
          PeerServiceSettings.DEFAULT,
          new LockStateMachine(),
          new Random(1),
          Batch.Sizes.DEFAULT);
  private final WatchWindow window = new WatchWindow(65_536, 16L << 20);
  private final PastReads reads = new PastReads(context, window, PastReadsTest::runAtOnce);
  private final List<PastEvents> pages = new ArrayList<>();

  static boolean runAtOnce(Runnable task) {
    task.run();
    return true;
  }

  private void happen(long index, String lock) {
    window.add(
        new Event.LockChanged(
            0, index, Event.Change.QUEUED, lock, 7, null, 0, null, false, 0, "", null));
  }

  private boolean ask(String lock, long before) {
    return reads.request(lock, before, pages::add);
  }

  private void endNextTurn() {
    context.clock().setNow(context.nowNanos() + Watches.REST_NANOS);
    reads.endTurn();
  }

  @Test
  void aPageEndsWithAWholeEntryAndSaysWhetherTheLockHasMore() {
    happen(1, "other");
    for (int i = 0; i < 300; i++) {
      happen(2 + i / 3, "a");
    }
    ask("a", Long.MAX_VALUE);
    endNextTurn();
    ask("a", 35);
    endNextTurn();

    assertThat(pages).map(page -> page.events().size()).containsExactly(201, 99);
    assertThat(pages).map(PastEvents::more).containsExactly(true, false);
  }

  @Test
  void readersAreServedAFewInEachTurnWithARestBetweenAndTheExcessIsRefused() {
    for (int i = 1; i <= 65_536; i++) {
      happen(i, "busy/" + i);
    }
    for (int i = 0; i < PastReads.PENDING_MAX; i++) {
      assertThat(ask("busy/7", Long.MAX_VALUE)).isTrue();
    }
    assertThat(ask("busy/7", Long.MAX_VALUE)).isFalse();
    assertThat(pages).isEmpty();

    endNextTurn();
    int inOneTurn = pages.size();
    assertThat(inOneTurn).isBetween(3, 16);
    assertThat(reads.untilNextWakeNanos()).isEqualTo(Watches.REST_NANOS);
    reads.endTurn();
    assertThat(pages).hasSize(inOneTurn);

    assertThat(ask("busy/7", Long.MAX_VALUE)).isTrue();
    while (reads.untilNextWakeNanos() < Long.MAX_VALUE) {
      endNextTurn();
    }
    assertThat(pages).hasSize(PastReads.PENDING_MAX + 1).allMatch(it -> it.events().size() == 1);
  }
}
