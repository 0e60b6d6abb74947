package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** How recorded values are kept, and how a failure shows them. */
class RecordedValuesTest extends RecorderFixture {
  private static Model<Integer> expecting(Object result) {
    return Model.of(
        0, (zero, op) -> op.function().equals("get") ? Step.expect(op, result, zero) : Step.to(1));
  }

  @Test
  void arraysAppearByContentAtAnyDepth() {
    assertThat(PlainValues.shown(Map.of("k", List.of(Optional.of(new byte[][] {{1, 2}})))))
        .isEqualTo("{k=[Optional[[[1, 2]]]]}");
  }

  private record Put(String key, byte[] value) {}

  private record Secret(byte[] value) {
    @Override
    public String toString() {
      return "hidden";
    }
  }

  @Test
  void aRecordShowsItsArraysUnlessItHasItsOwnText() {
    byte[] value = {1};

    assertThat(
            PlainValues.shown(
                List.of(new Put("k", value), Map.entry("k", value), new Secret(value))))
        .isEqualTo("[Put[key=\"k\", value=[1]], k=[1], hidden]");
  }

  @Test
  void aValueThatContainsItselfIsShortened() {
    List<Object> cycle = new ArrayList<>();
    cycle.add(cycle);

    assertThat(PlainValues.shown(cycle)).hasSizeLessThan(500);
    Map.Entry<String, Object> entry = new AbstractMap.SimpleEntry<>("k", null);
    entry.setValue(entry);
    assertThat(PlainValues.shown(entry)).endsWith("k=...");
    Map.Entry<Object, Object> inner = new AbstractMap.SimpleEntry<>(1, null);
    inner.setValue(Map.entry(inner, inner));
    Map.Entry<Object, Object> branching = Map.entry(inner, inner);
    for (int level = 0; level < 100; level++) {
      branching = Map.entry(branching, branching);
    }
    assertThat(PlainValues.shown(branching)).hasSizeLessThan(2_000);
  }

  @Test
  void aLongArrayIsShortenedAndItsDifferenceIsNamed() {
    byte[] expected = new byte[1 << 20];
    expected[70_000] = 7;
    recorder.call("get", () -> new byte[1 << 20]);

    assertThat(failure(expecting(expected)).getMessage())
        .contains("returned [0, 0, ", "... (1048576 elements)]", "with 7 at index 70000")
        .hasSizeLessThan(2_000);
  }

  @Test
  void aLongTextIsShortenedAndItsDifferenceIsNamed() {
    String start = "x".repeat(1 << 20);
    recorder.run("write", start + "new", () -> {});
    recorder.call("read", () -> start + "old");

    assertThat(failure(Models.named("register")).getMessage())
        .contains("(1048579 characters)", "xxxnew\"", "xxxold\"")
        .hasSizeLessThan(4_000);
  }

  @Test
  void aResultOfNullIsShownButNotTheLackOfOne() {
    recorder.run("put", 1, () -> {});
    recorder.call("get", () -> null);

    assertThat(
            failure(
                Model.of(0, (n, op) -> op.input() == null ? Step.expect(op, n, n) : Step.to(1))))
        .hasMessageContainingAll("get returned null", "put 1")
        .hasMessageNotContaining("put 1 returned");
  }

  @Test
  void equalArraysShareOneCopyThatALaterChangeLeavesAlone() {
    byte[] buffer = {1, 2, 9};
    recorder.run("write", buffer, () -> {});
    recorder.call("read", buffer::clone);
    buffer[0] = 3;
    recorder.run("write", buffer, () -> {});
    recorder.call("read", () -> List.of(3, 2, 9));

    Draft kept = recorder.history().normalized();
    assertThat(kept.input(0)).isEqualTo(List.of(1L, 2L, 9L)).isSameAs(kept.output(1));
    assertThat(kept.input(2)).isEqualTo(List.of(3L, 2L, 9L));
    assertThat(failure(Models.named("register"))).isNull();
  }

  @Test
  void theMessageNamesACallThatOverlapsTheAccusedOne() {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch read = new CountDownLatch(1);
    recorder.run("put", "early", () -> {});
    recorder.repeat(
        2,
        1,
        (thread, round) -> {
          if (thread == 0) {
            recorder.run(
                "put",
                "racing",
                () -> {
                  begun.countDown();
                  read.await();
                });
          } else {
            begun.await();
            recorder.call("get", () -> -1);
            read.countDown();
          }
        });

    String message = failure(expecting(0)).getMessage();

    assertThat(message.substring(message.indexOf("calls that overlap")))
        .contains("put \"racing\"")
        .doesNotContain("early");
  }
}
