package io.holdfast.service.events;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What the index costs. {@link WatchesModelTest} checks what it finds. */
class LockIndexTest {
  private static final int EVENTS_MAX = 65_536;

  private final LockIndex index = new LockIndex(EVENTS_MAX, this::read);
  private int reads;

  private static String lockOf(long number) {
    return number % 20_000 == 0 ? "orders/5/quiet" : "orders/" + number * 7_919 % 1_000_003;
  }

  private String read(long number) {
    reads++;
    return lockOf(number);
  }

  @Test
  void addingReadsNoEventAndASearchFewOfAFullWindowOfDistinctNames() {
    for (long number = 0; number < 200_000; number++) {
      index.removeBefore(Math.max(0, number + 1 - EVENTS_MAX));
      index.add(number, lockOf(number));
    }
    assertThat(reads).isZero();

    LockIndex.Search search = index.search(new Selection("orders/5/", true));
    assertThat(search.next(0)).isEqualTo(140_000);
    assertThat(search.next(140_001)).isEqualTo(160_000);
    assertThat(search.next(160_001)).isEqualTo(180_000);
    assertThat(search.next(180_001)).isEqualTo(LockIndex.NONE);
    assertThat(reads).isLessThan(300).isLessThanOrEqualTo(search.steps());

    reads = 0;
    assertThat(index.search(Selection.ofLock("orders/5/")).previous(Long.MAX_VALUE))
        .isEqualTo(LockIndex.NONE);
    assertThat(reads).isLessThan(300);
  }
}
