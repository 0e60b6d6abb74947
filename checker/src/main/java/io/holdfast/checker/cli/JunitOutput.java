package io.holdfast.checker.cli;

import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Verdict;
import io.holdfast.pages.JunitXml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes verdicts as JUnit XML, one test case for each history. Invalid is a failure. Unknown and
 * bad input are errors, since nothing was shown.
 */
final class JunitOutput {
  private JunitOutput() {}

  static void write(
      Path target,
      List<Checked> checked,
      List<CheckCommand.Failure> failures,
      List<CheckCommand.Failure> skipped)
      throws IOException {
    JunitXml xml = new JunitXml("holdfast.check");
    for (Checked result : checked) {
      if (!result.stands()) {
        continue; // It is among the failures.
      }
      Verdict verdict = result.verdict();
      long millis = result.reading().plus(verdict.elapsed()).toMillis();
      String reason = verdict.conclusion() == Conclusion.VALID ? "" : TextOutput.reason(verdict);
      xml.add(result.file(), millis, verdict.conclusion().word(), reason, TextOutput.of(result));
    }
    failures.forEach(it -> xml.add(it.file(), 0, "error", it.message(), it.message()));
    skipped.forEach(it -> xml.skip(it.file(), it.message()));
    Files.writeString(target, xml.toString());
  }
}
