package io.holdfast.checker.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.Judgement;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.truth.Recording;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * However a run of a real object is recorded, the verdict is the true one, or the checker says what
 * to state. {@code -Dholdfast.runs=3000} tries as many runs of each object.
 */
@Tag("slow")
class TruthTest {
  private static final int RUNS = Integer.getInteger("holdfast.runs", 30);

  /**
   * What the checker said.
   *
   * @param verdict valid, invalid, ambiguous, or anything else for an error
   */
  private record Said(String verdict, String text) {}

  private static final Pattern ASKS =
      Pattern.compile("--result|--model|--independent|initial value|shows nothing");

  private final List<String> wrong = new ArrayList<>();
  private int checked;
  private int decided;

  static List<String> models() {
    return Recording.MODELS;
  }

  @ParameterizedTest
  @MethodSource("models")
  void aFileGetsTheTrueVerdictOrNamesTheAmbiguity(String model) {
    for (Recording recording : recordings(model, RUNS)) {
      for (Recording.File file : recording.files()) {
        judge(recording, file.shape() + "\n" + file.text(), check(file));
      }
    }
    assertAllTrue();
  }

  @ParameterizedTest
  @MethodSource("models")
  void soDoesAHistoryFromJava(String model) {
    for (Recording recording : recordings(model, 10 * RUNS)) {
      for (boolean asBytes : new boolean[] {false, true}) {
        Said said = check(Models.named(model), recording.history(asBytes));
        judge(recording, "JAVA " + asBytes + "\n" + recording.files().get(0).text(), said);
      }
    }
    assertAllTrue();
  }

  @ParameterizedTest
  @MethodSource("models")
  void aLongRunOfACorrectObjectIsNeverInvalidAndNeedsAnOptionOnlyForOddResults(String model) {
    int ordinary = 0;
    for (long seed = 0; seed < RUNS; seed++) {
      Recording recording = Recording.ofLongRun(model, seed);
      Said said = check(Models.named(model), recording.history(false));

      assertThat(said.verdict()).as("%s: %s", recording, said.text()).isIn("valid", "ambiguous");
      if (recording.needsNoOption() && !recording.storesStatusWords()) {
        ordinary++;
        assertThat(said.verdict()).as("%s: %s", recording, said.text()).isEqualTo("valid");
      }
    }
    assertThat(ordinary).as("runs that must be valid").isPositive();
  }

  private static List<Recording> recordings(String model, int count) {
    List<Recording> recordings = new ArrayList<>();
    for (long seed = 0; seed < count; seed++) {
      recordings.add(new Recording(model, seed));
    }
    assertThat(recordings)
        .as("the oracle accepts correct objects, and catches some faulty ones")
        .allMatch(recording -> !recording.isOfCorrectObject() || recording.isLinearizable())
        .anyMatch(recording -> !recording.isLinearizable());
    return recordings;
  }

  private void judge(Recording recording, String form, Said said) {
    String truth = recording.isLinearizable() ? "valid" : "invalid";

    if (recording.needsNoOption()) {
      checked++;
      decided += said.verdict().equals(truth) ? 1 : 0;
    }
    if (!said.verdict().equals(truth)
        && !said.verdict().equals("ambiguous")
        && !(said.verdict().equals("valid") && recording.resemblesEchoes())) {
      wrong.add(
          "%s is %s, but %s as %s%s"
              .formatted(recording, truth, said.verdict(), form, said.text()));
    }
  }

  private void assertAllTrue() {
    assertThat(wrong.stream().min(Comparator.comparing(String::length)))
        .as("the shortest of %d wrong verdicts among %d", wrong.size(), checked)
        .isEmpty();
    assertThat(decided).as("verdicts without a reservation").isGreaterThan(checked * 3 / 4);
  }

  private static Said check(Recording.File file) {
    List<String> words = new ArrayList<>(file.options());
    words.addAll(List.of("--json", "--verdict-only", "--threads", "1", "-"));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, UTF_8);
    int code =
        new CheckCommand(new ByteArrayInputStream(file.text().getBytes(UTF_8)), out, out)
            .run(words.toArray(String[]::new));
    String text = output.toString(UTF_8);
    String verdict = code == 0 ? "valid" : code == 1 ? "invalid" : "exit code " + code;
    boolean asks = code == 2 && ASKS.matcher(text).find();
    return new Said(asks ? "ambiguous" : verdict, text);
  }

  private static Said check(Model<?> model, History history) {
    try {
      Judgement judgement =
          new LinearizabilityChecker(CheckOptions.defaults().withThreads(1)).judge(model, history);
      return new Said(
          judgement.stands() ? judgement.verdict().conclusion().word() : "ambiguous",
          judgement.notes().toString());
    } catch (HistoryException e) {
      String text = String.valueOf(e.getMessage());
      return new Said(ASKS.matcher(text).find() ? "ambiguous" : "rejected", text);
    }
  }
}
