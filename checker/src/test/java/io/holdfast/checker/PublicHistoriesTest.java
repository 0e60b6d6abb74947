package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.holdfast.checker.history.History;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Histories that others recorded and judged get their published verdicts, with format, keys and
 * model recognized. They are read from the folder that {@code -Dholdfast.histories} names. It has
 * the subfolders porcupine, knossos, ratis-jepsen and elle-cli. For the first two, verdicts.tsv has
 * a heading and then one line for each history: its path, two unused fields, and Ok or Illegal.
 */
@Tag("slow")
class PublicHistoriesTest {
  @TestFactory
  Stream<DynamicTest> publicHistoriesAreJudgedAsOthersJudgedThem() throws IOException {
    String named = System.getProperty("holdfast.histories", "");
    if (named.isEmpty()) {
      // Surefire reports a skipped test, but not a skipped factory. .ci/run knows these words.
      return Stream.of(
          DynamicTest.dynamicTest("all", () -> abort("public histories (see CONTRIBUTING.md)")));
    }
    Path folder = Path.of(named);
    Map<String, Boolean> valid = new TreeMap<>();
    Files.readAllLines(folder.resolve("verdicts.tsv")).stream()
        .skip(1)
        .map(line -> line.split("\t", -1))
        .forEach(row -> valid.put(row[0], row[3].equals("Ok")));
    for (String file : new String[] {"/history.edn.gz", "/history.txt.gz"}) {
      valid.put("ratis-jepsen/none" + file, true);
      valid.put("ratis-jepsen/unsync-drop-all" + file, true);
      valid.put("ratis-jepsen/EXPECTED-RED-q14-retry-cache-expiry" + file, false);
    }
    valid.put("elle-cli/etcd.edn", false);
    valid.put("elle-cli/etcd.json", false);
    valid.put("elle-cli/memstress3-9.json", true);
    return valid.entrySet().stream()
        .map(
            one ->
                DynamicTest.dynamicTest(
                    one.getKey(), () -> judge(folder.resolve(one.getKey()), one.getValue())));
  }

  private static void judge(Path file, boolean valid) {
    History history = HistoryReader.read(file, Optional.empty()).history();
    Verdict verdict =
        new LinearizabilityChecker(CheckOptions.defaults())
            .check(Models.named(Models.guess(history).orElseThrow()), history);
    assertThat(verdict.conclusion()).isEqualTo(valid ? Conclusion.VALID : Conclusion.INVALID);
  }
}
