package io.holdfast.chaos.judge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.Night;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.cli.CheckCommand;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PresentationTest extends WrittenRun {
  private void doubleGrant() {
    for (int client = 2; client <= 3; client++) {
      var call = recorder.invoke(client, "acquire", LOCK, null);
      millis.incrementAndGet();
      call.ok(Value.lease(++token, 3_000));
    }
  }

  private void assertInvalid(String arguments) throws Exception {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(
        List.of("-cp", System.getProperty("java.class.path"), CheckCommand.class.getName()));
    words.addAll(List.of(arguments.split(" ", -1)));
    Process check =
        new ProcessBuilder(words).directory(root.toFile()).redirectErrorStream(true).start();
    String said = new String(check.getInputStream().readAllBytes(), UTF_8);
    assertThat(check.waitFor()).as(said).isEqualTo(1);
    assertThat(said).contains("grant before expiry");
  }

  @Test
  void theCommandOnAPageFindsItsViolationAlthoughCallsTookNoTime() throws Exception {
    grants(0, 1_000);
    doubleGrant();
    judged();

    String page = Files.readString(root.resolve("judged/fenced-lock.html"));
    Matcher command = Pattern.compile("holdfast check (--model .*?jsonl)").matcher(page);
    assertThat(command.find()).isTrue();
    assertInvalid(command.group(1));
  }

  @Test
  void theTimesOfARunsHistoryNeedNoOption() throws Exception {
    doubleGrant();
    history();

    assertInvalid("--ttl-unit ms history.jsonl");
  }

  @Test
  void aViolationKeepsItsKindAndTimeIfItsOperationsCannotBeDescribed() throws IOException {
    doubleGrant();
    History history = history();
    Model<?> model = Models.named("fenced-lock");
    Verdict verdict = new LinearizabilityChecker(CheckOptions.defaults()).check(model, history);
    Counterexamples found = new Counterexamples(history, verdict, root.resolve("history.jsonl"));
    RunRecord.Violation told = found.violations(model).get(0);

    RunRecord.Violation untold = found.violations(new Wordless()).get(0);

    assertThat(untold.title()).isEqualTo(told.title());
    assertThat(untold.finding().atMillis()).isEqualTo(told.finding().atMillis());
    assertThat(untold.operations().toString()).contains("acquire (not described", "no words");
  }

  private record Wordless() implements Model<Integer> {
    @Override
    public String name() {
      return "wordless";
    }

    @Override
    public Integer initial() {
      return 0;
    }

    @Override
    public Step<Integer> step(Integer state, Operation operation) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String describe(Operation operation) {
      throw new IllegalStateException("no words");
    }
  }

  @Test
  void aViolationStandsIfNoPageCanBeWritten() throws IOException {
    grants(0, 1_000);
    doubleGrant();
    Files.createDirectories(root.resolve("report.html/taken"));
    Files.createDirectories(root.resolve("judged/fenced-lock.html/taken"));

    assertThat(judged().conclusion()).isEqualTo("invalid");
  }

  @Test
  void aNightDoesNotSkipARunWhoseOnlyListedReasonIsThatItStopped() throws IOException {
    grants(0, 1_000);
    unsupported = List.of(new Fact("clock", "no library"));
    facts = Stream.concat(facts.stream(), Stream.of(RunFact.STOPPED.of("a test"))).toList();
    RunRecord run = judged();
    var attempts = List.of(Night.Attempt.of("group", 1, 1, run, ""));

    assertThat(run.appliesNoFault()).isTrue();
    assertThat(Night.of("toy", attempts, List.of(), null).skipped())
        .map(Fact::name)
        .doesNotContain("group group");
  }
}
