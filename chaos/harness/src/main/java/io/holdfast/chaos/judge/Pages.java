package io.holdfast.chaos.judge;

import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.checker.history.History;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Presents a judged run. No verdict depends on it. */
public interface Pages {
  /** The link from a run's folder to this finding, if the pages show it. */
  Optional<String> linkTo(RunRecord run, RunRecord.Finding finding);

  /**
   * Writes the pages, after the record has been saved.
   *
   * @param descriptions of the workloads, by name
   */
  void write(RunFolder folder, RunRecord run, History history, Map<String, String> descriptions)
      throws IOException;
}
