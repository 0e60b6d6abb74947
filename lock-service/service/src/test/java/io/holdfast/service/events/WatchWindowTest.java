package io.holdfast.service.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Event;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchWindowTest {
  private static Event.LockChanged event(long index, String lock) {
    return new Event.LockChanged(
        0, index, Event.Change.QUEUED, lock, 7, null, 0, null, false, 0, "", null);
  }

  @Test
  void anEventComesOutAsItWentIn() {
    WatchWindow window = new WatchWindow(10, 1_000);
    window.add(event(3, "a"));
    window.add(
        new Event.LockChanged(
            0, 4, Event.Change.VALUE, "orders/ö", 0, "me", 1L << 40, "new", false, 0, "", null));

    assertThat(window.get(0))
        .isEqualTo(
            new Event.LockChanged(
                0, 3, Event.Change.QUEUED, "a", 7, null, 0, null, false, 0, "", null));
    assertThat(window.get(1))
        .isEqualTo(
            new Event.LockChanged(
                0,
                4,
                Event.Change.VALUE,
                "orders/ö",
                0,
                "me",
                1L << 40,
                "new",
                false,
                0,
                "",
                null));
  }

  @Test
  void oldEventsAreTheSameAsNewOnes() {
    WatchWindow window = new WatchWindow(10_000, 1_000_000);
    for (int i = 0; i < 5_000; i++) {
      window.add(event(i / 2, "lock/" + i));
    }
    for (int i = 0; i < 5_000; i++) {
      assertThat(window.get(i)).isEqualTo(event(i / 2, "lock/" + i));
    }
  }

  @Test
  void replaysFromAnIndexInsideTheWindow() {
    WatchWindow window = new WatchWindow(10, 1_000);
    window.add(event(3, "a"));
    window.add(event(5, "b"));
    window.add(event(5, "c"));

    assertThat(replay(window, 4)).containsExactly("5b", "5c");
    assertThat(replay(window, 6)).isEmpty();
    assertThat(replay(window, 1)).containsExactly("3a", "5b", "5c");
  }

  @Test
  void anEntryThatLostOneOfItsEventsCanBeResumedNoMore() {
    WatchWindow window = new WatchWindow(2, 1_000);
    window.add(event(3, "a"));
    window.add(event(3, "b"));
    window.add(event(4, "c"));

    assertThat(window.firstIndex()).isEqualTo(4);
    assertThat(replay(window, 4)).containsExactly("4c");
    assertThatThrownBy(() -> window.get(0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("number 0 is outside 1..2");
  }

  @Test
  void bytesAreBoundedAsWellAsCounts() {
    WatchWindow window = new WatchWindow(100, 100);
    window.add(event(1, "a".repeat(40)));
    window.add(event(2, "b".repeat(40)));
    assertThat(window.size()).isEqualTo(2);

    window.add(event(3, "c".repeat(40)));

    assertThat(window.size()).isEqualTo(2);
    assertThat(window.firstIndex()).isEqualTo(2);
    window.add(event(4, "d".repeat(400)));
    assertThat(window.size()).as("the newest event is always kept").isEqualTo(1);
  }

  @Test
  void aRestoredSnapshotLeavesNothingToResumeBehindIt() {
    WatchWindow window = new WatchWindow(100, 100);
    window.add(event(1, "a"));

    long end = window.nextNumber();
    window.restartAfter(40);

    assertThat(window.size()).isZero();
    assertThat(window.firstIndex()).isEqualTo(41);
    assertThat(window.firstNumber()).as("a watcher at the end lost something").isGreaterThan(end);
    window.add(event(42, "b"));
    assertThat(replay(window, 41)).containsExactly("42b");
  }

  private static List<String> replay(WatchWindow window, long from) {
    List<String> seen = new ArrayList<>();
    for (long number = window.numberOf(from); number < window.nextNumber(); number++) {
      Event.LockChanged event = window.get(number);
      seen.add(event.index() + event.lock());
    }
    return seen;
  }

  @Test
  void detailsComeOutTooAndDoNotShortenTheWindow() {
    WatchWindow plain = new WatchWindow(10_000, 20_000);
    WatchWindow detailed = new WatchWindow(10_000, 20_000);
    for (int i = 1; i <= 5_000; i++) {
      plain.add(event(i, "lock/" + "x".repeat(40)));
      detailed.add(detailed(i, "web-1"));
      assertThat(detailed.firstIndex()).isEqualTo(plain.firstIndex());
    }

    assertThat(detailed.size()).isGreaterThan(256).isLessThan(1_000);
    assertThat(detailed.get(detailed.firstNumber()))
        .usingRecursiveComparison()
        .isEqualTo(detailed(detailed.firstIndex(), "web-1"));
  }

  @Test
  void longClientsAreLeftOutAtHalfTheBoundOnBytes() {
    WatchWindow window = new WatchWindow(10_000, 100_000);
    for (int i = 1; i <= 1_000; i++) {
      window.add(detailed(i, "c".repeat(300)));
    }

    assertThat(window.size()).isEqualTo(1_000);
    assertThat(window.get(150).client()).hasSize(300);
    assertThat(window.get(170).client()).isEmpty();
    assertThat(window.get(170).cause()).isEqualTo(Event.Cause.MAX_HOLD);
  }

  private static Event.LockChanged detailed(long index, String client) {
    return new Event.LockChanged(
        0,
        index,
        Event.Change.QUEUED,
        "lock/" + "x".repeat(40),
        7,
        null,
        0,
        null,
        false,
        1_800_000_000_000L + index,
        client,
        Event.Cause.MAX_HOLD);
  }
}
