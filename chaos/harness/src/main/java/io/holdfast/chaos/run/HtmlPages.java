package io.holdfast.chaos.run;

import io.holdfast.chaos.judge.Pages;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunPage;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.checker.history.History;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Presents a judged run as its {@code report.html}. */
public final class HtmlPages implements Pages {
  @Override
  public Optional<String> linkTo(RunRecord run, RunRecord.Finding finding) {
    return RunPage.linkTo(run, finding);
  }

  @Override
  public void write(
      RunFolder folder, RunRecord run, History history, Map<String, String> descriptions)
      throws IOException {
    RunPage.write(folder, run, history, descriptions);
  }
}
