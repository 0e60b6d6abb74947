package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.report.HtmlReport;
import io.holdfast.checker.report.ReportContext;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An explanation does not state as seen what only an operation of unknown outcome can explain. */
class InferredGrantsTest {
  private static final String ASSUMES = "this is inferred, and assumes that process ";

  private final HistoryBuilder history = new HistoryBuilder();
  private long seconds;

  @Test
  void tokenThatNoResponseShowedIsInferredFromTheLatestAcquireThatFits() {
    unanswered(1, "acquire", null);
    holdAndRelease(2, 7);
    unanswered(3, "acquire", null);
    refused(4);
    unanswered(5, "acquire", null);
    done(6, "acquire", null, LockValue.lease(8, 100));

    Counterexample why = explained("leased-lock");

    assertThat(why.summary()).contains(ASSUMES + "3's acquire of unknown outcome took effect");
    assertThat(why.sentences()).last().asString().contains(ASSUMES + "3's");
    assertThat(why.steps().get(why.steps().size() - 1).caption()).startsWith("inferred: ");
    assertThat(why.inferred()).isEqualTo(3);
    assertThat(why.prefix().order()).containsExactly(1, 2, 3, 4);
    assertThat(why.prefix().state()).startsWith("process 3 holds");
  }

  @Test
  void regressionAmongAnsweredGrantsIsToldByThem() {
    unanswered(1, "acquire", null);
    holdAndRelease(2, 7);
    refused(4);
    done(6, "acquire", null, LockValue.lease(5, 100));

    Counterexample why = explained("leased-lock");

    assertThat(why.summary())
        .contains(
            "it got token 5 after token 7 was granted; it contradicts process 2's release of token 7")
        .doesNotContain("inferred");
    assertThat(why.inferred()).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"owner-mutex", "fenced-lock", "rw-lock", "semaphore:1"})
  void holderThatOnlyARefusalShowedIsInferred(String model) {
    unanswered(1, "acquire", null);
    unanswered(2, "acquire", null);
    refused(3);
    done(4, "acquire", null, model.endsWith("lock") ? LockValue.token(9) : null);

    Counterexample why = explained(model);

    assertThat(why.summary()).contains("process 2 h", ASSUMES + "2's").doesNotContain("process 1");
  }

  @Test
  void holderThatAReadNamedIsNotReplaced() {
    unanswered(1, "acquire", null);
    unanswered(2, "acquire", null);
    done(3, "read", null, LockValue.holder(5, 1));
    done(4, "acquire", null, LockValue.token(9));

    assertThat(explained("fenced-lock").summary()).contains(ASSUMES + "1's");
  }

  @Test
  void answeredGrantAfterAnUnansweredReleaseIsNotInferred() {
    unanswered(9, "acquire", null);
    done(1, "acquire", null, LockValue.token(1));
    unanswered(1, "release", LockValue.token(1));
    done(2, "acquire", null, LockValue.token(2));
    done(3, "acquire", null, LockValue.token(3));

    assertThat(explained("fenced-lock").summary())
        .contains("process 2 h")
        .doesNotContain("inferred");
  }

  @Test
  void unansweredWriteIsInferredToo() {
    done(1, "write", 1L, null);
    unanswered(2, "write", 2L);
    done(3, "read", null, 2L);
    done(4, "read", null, 1L);

    assertThat(explained("register").summary()).contains(ASSUMES + "2's write");
  }

  @Test
  void tablesAndTimelineMarkOnlyTheOperationsThatTheOrderAssumes(@TempDir Path folder)
      throws IOException {
    unanswered(1, "acquire", null);
    unanswered(2, "acquire", null);
    refused(3);
    done(4, "acquire", null, LockValue.token(9));
    Model<?> model = Models.named("fenced-lock");
    History built = history.build();
    Path page = folder.resolve("report.html");

    HtmlReport.write(
        page, built, check(model, built), model, new ReportContext("t", "c", List.of()));

    assertThat(page)
        .content()
        .contains("\"prefixInferred\":1")
        .containsPattern("\\[0,1,[^\\]]*\"acquire of unknown outcome\"")
        .containsPattern("\\[1,2,[^\\]]*\"acquire of unknown outcome \\(effect inferred\\)\"");
  }

  private Counterexample explained(String model) {
    return (Counterexample)
        check(Models.named(model), history.build()).partitions().get(0).evidence();
  }

  private static Verdict check(Model<?> model, History built) {
    return new LinearizabilityChecker(CheckOptions.defaults()).check(model, built);
  }

  private void holdAndRelease(long process, long token) {
    done(process, "acquire", null, LockValue.lease(token, 100));
    done(process, "release", LockValue.token(token), null);
  }

  private void unanswered(long process, String function, @Nullable Object input) {
    history.invoke(process, function, "", input, tick());
    history.info(process, tick());
  }

  private void refused(long process) {
    history.invoke(process, "tryAcquire", "", null, tick());
    history.fail(process, null, tick());
  }

  private void done(
      long process, String function, @Nullable Object input, @Nullable Object output) {
    history.invoke(process, function, "", input, tick());
    history.ok(process, output, tick());
  }

  private long tick() {
    return 1_000_000_000 * seconds++;
  }
}
