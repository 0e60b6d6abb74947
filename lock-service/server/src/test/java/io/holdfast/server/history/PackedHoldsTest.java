package io.holdfast.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.history.HistoryRecord.Ended;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.HoldRow.Cause;
import io.holdfast.service.history.HoldRow.End;
import io.holdfast.service.history.HoldRow.Position;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PackedHoldsTest {
  @Test
  void holdsOfAnyLengthStayIntactWhileTheArrayGrowsAndShrinks() {
    Random random = new Random(1);
    PackedHolds packed = new PackedHolds();
    Deque<Ended> expected = new ArrayDeque<>();
    long index = 0;

    for (int round = 0; round < 200; round++) {
      for (int added = random.nextInt(40); added > 0; added--) {
        expected.addFirst(ended(++index, "\u20ac".repeat(random.nextInt(130))));
        packed.add(expected.getFirst());
      }
      for (int removed = random.nextInt(expected.size() + 1); removed > 0; removed--) {
        assertThat(packed.removeOldest()).isEqualTo(expected.removeLast().end().millis());
      }
      packed.compact();

      assertThat(packed.count()).isEqualTo(expected.size());
      assertThat(packed.latestFirst()).containsExactlyElementsOf(expected);
    }
  }

  private static Ended ended(long index, String client) {
    End end = new End(new Position(index, 0), ScriptedLog.FIRST_MILLIS + index, Cause.RELEASED);
    return new Ended("orders/1", HoldRow.of(ScriptedLog.holder(index), client).ended(end));
  }
}
