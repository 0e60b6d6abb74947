package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.report.RunRecord.Call;
import io.holdfast.chaos.report.RunRecord.Violation;
import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CounterexamplesTest {
  @TempDir private Path folder;
  private final List<String> lines = new ArrayList<>();

  @Test
  void tokenRegressionNamesTheLastLargerGrantAndTheSmallOne() throws IOException {
    List.of(7, 8, 9, 2).forEach(this::holdAndRelease);

    assertThat(violation().decisive())
        .map(Call::description)
        .containsExactly("Process 9's acquire got token 9", "Process 2's acquire got token 2");
  }

  @Test
  void grantWithoutAResponseIsMarkedInTheTable() throws IOException {
    operation(1, "acquire", "null", "info", "null");
    operation(2, "tryAcquire", "null", "fail", "null");
    holdAndRelease(3);

    Violation violation = violation();

    assertThat(violation.decisive()).isEmpty();
    assertThat(violation.operations())
        .map(Call::description)
        .contains("Process 1's acquire of unknown outcome (effect inferred)");
  }

  private void holdAndRelease(int number) {
    String token = "{\"token\":" + number + "}";
    operation(number, "acquire", "null", "ok", token);
    operation(number, "release", token, "ok", "null");
  }

  private void operation(int process, String function, String input, String end, String output) {
    String event = "{\"process\":%s,\"type\":\"%s\",\"f\":\"%s\",\"value\":%s,\"time\":%s000000}";
    lines.add(event.formatted(process, "invoke", function, input, lines.size() + 1));
    lines.add(event.formatted(process, end, function, output, lines.size() + 1));
  }

  private Violation violation() throws IOException {
    Path file = Files.write(folder.resolve("history.jsonl"), lines);
    History history = HistoryReader.read(file, Optional.empty()).history();
    Model<?> model = Models.named("fenced-lock");
    Verdict verdict = new LinearizabilityChecker(CheckOptions.defaults()).check(model, history);
    return new Counterexamples(history, verdict, file).violations(model).get(0);
  }
}
