package io.holdfast.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IdleHeapTest {
  private long applied = 1_000_000;
  private long stateBytes;
  private int collections;
  private int setUps;
  private long appliedDuringSetUp;
  private final IdleHeap heap =
      new IdleHeap(() -> applied, () -> stateBytes, this::setUp, () -> collections++);

  private void setUp() {
    setUps++;
    applied += appliedDuringSetUp;
  }

  private void seconds(int count, long entriesEach) {
    for (int i = 0; i < count; i++) {
      applied += entriesEach;
      heap.look();
    }
  }

  @Test
  void memoryIsGivenBackOnceAfterEachLoad() {
    seconds(1, 0);
    collections = 0;
    seconds(100, 1);
    assertThat(collections).as("there was no load").isZero();
    for (int load = 1; load <= 2; load++) {
      seconds(60, 5_000);
      seconds(IdleHeap.IDLE_SECONDS - 1, IdleHeap.ENTRIES_OF_IDLE_SECOND);
      assertThat(collections).as("the load may go on").isEqualTo(load - 1);
      seconds(100, 1);
      assertThat(collections).isEqualTo(load);
    }
  }

  @Test
  void whatTheStartLeftBehindIsOutOfTheWayBeforeTheFirstLoad() {
    heap.begin();
    assertThat(collections).isEqualTo(1);
    assertThat(setUps).isZero();

    seconds(5, 1);
    assertThat(collections).isEqualTo(2);
    assertThat(setUps).isEqualTo(1);
  }

  @Test
  void aPeerThatIsLoadedFromItsStartIsLeftAlone() {
    seconds(1, 5_000);
    seconds(5, 0);
    assertThat(setUps).isZero();
    assertThat(collections).isZero();
  }

  @Test
  void clientsThatComeDuringTheSetUpMeetNoCollection() {
    appliedDuringSetUp = 100;
    seconds(1, 0);
    assertThat(collections).isZero();
  }

  @Test
  void aLargeStateIsNotCollectedBecauseThatWouldTakeLong() {
    stateBytes = 500_000_000;
    heap.begin();
    seconds(5, 5_000);
    seconds(100, 0);
    assertThat(collections).isZero();
    stateBytes = 1_000;
    seconds(1, 0);
    assertThat(collections).isEqualTo(1);
  }
}
