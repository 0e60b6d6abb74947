package io.holdfast.checker.input;

import static io.holdfast.checker.verdict.Conclusion.INVALID;
import static io.holdfast.checker.verdict.Conclusion.VALID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Register;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Conclusion;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReviewTest {
  private HistoryBuilder builder = new HistoryBuilder();
  private long now;

  private record Point(int x) {}

  @Test
  void valuesAreComparedByTheirContent() {
    assertThat(reads(new byte[] {1, 2}, new byte[] {1, 2})).isEqualTo(VALID);
    assertThat(reads(new byte[] {1, 2}, new byte[] {2, 1})).isEqualTo(INVALID);
    assertThat(reads(new LinkedHashSet<>(List.of(1, -1)), new LinkedHashSet<>(List.of(-1L, 1L))))
        .isEqualTo(VALID);
    assertThat(reads(Map.of(1, 0.1f), Map.of(1L, 0.1))).isEqualTo(VALID);
    assertThat(reads(new Point(1), new Point(1))).isEqualTo(VALID);
    assertThat(reads(new UUID(1, 1), new UUID(1, 2))).isEqualTo(INVALID);
    assertThat(reads(new BigDecimal("0.1"), new BigDecimal("0.10000000000000000001")))
        .isEqualTo(INVALID);
    ok("read", null, 0L);
    assertThat(judge(Register.plain(0))).isEqualTo(VALID);
    ok("add", 1, true);
    ok("read", null, Set.of(1));
    assertThat(judge(Models.named("set"))).isEqualTo(VALID);
  }

  @Test
  void anObjectWithoutEqualsIsRejectedUnlessItIsTheOneThatWasWritten() {
    Object same = new Object();
    assertThat(reads(same, same)).isEqualTo(VALID);
    assertThatThrownBy(() -> reads(List.of(same), List.of(new Object())))
        .isInstanceOf(HistoryException.class)
        .hasMessageContaining("cannot compare the java.lang.Object of operation 1 (read)");
  }

  @Test
  void aUsersModelGetsWhatWasRecorded() {
    Object input = List.of(1, 2);
    Object fields = new TreeMap<>(Map.of("permits", "many"));
    byte[] bytes = {1};
    ok("cas", input, false);
    ok("Acquire", fields, bytes);
    List<Operation> seen = new ArrayList<>();
    assertThat(judge(observer(seen))).isEqualTo(VALID);
    assertThat(seen.get(0).input()).isSameAs(input);
    assertThat(seen.get(0).output()).isEqualTo(false);
    Operation last = seen.get(seen.size() - 1);
    assertThat(last.function()).isEqualTo("Acquire");
    assertThat(last.input()).isSameAs(fields);
    assertThat(last.output()).isSameAs(bytes);
  }

  @Test
  void aReviewLeavesTheHistoryAsItIsAndListsWhatTheModelIgnores() {
    ok("CAS", List.of(1, 2), false);
    ok("write", 1, 7);
    builder.invoke(0, "read", "", null, now++);
    builder.fail(0, null, now++);
    History history = builder.build();
    List<Operation> before = List.copyOf(history.operations());
    assertThat(Review.of(Models.named("cas-register"), history).notes())
        .extracting(Note::kind)
        .containsExactly(
            Note.Kind.UNREAD_OUTPUTS, Note.Kind.FALSE_OUTCOMES, Note.Kind.IGNORED_FAILURES);
    assertThat(history.operations()).isEqualTo(before);
    assertThat(Review.of(observer(new ArrayList<>()), history).notes())
        .extracting(Note::kind)
        .containsExactly(Note.Kind.IGNORED_FAILURES);
  }

  private static Model<Integer> observer(List<Operation> seen) {
    return new Model<>() {
      @Override
      public String name() {
        return "cas-register";
      }

      @Override
      public Integer initial() {
        return 0;
      }

      @Override
      public Step<Integer> step(Integer state, Operation operation) {
        seen.add(operation);
        return Step.to(state + 1);
      }
    };
  }

  private Conclusion reads(Object written, Object read) {
    ok("write", written, null);
    ok("read", null, read);
    return judge(Models.named("register"));
  }

  private void ok(String function, @Nullable Object input, @Nullable Object output) {
    builder.invoke(0, function, "", input, now++);
    builder.ok(0, output, now++);
  }

  private Conclusion judge(Model<?> model) {
    History history = builder.build();
    builder = new HistoryBuilder();
    return new LinearizabilityChecker(CheckOptions.defaults().withThreads(1))
        .check(model, history)
        .conclusion();
  }
}
