package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.run.HtmlPages;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SetupTest extends WrittenRun {
  @Test
  void commandAndFactsAreReadOnlyForARecordWithoutSetup() throws IOException {
    grants(0, 1_000);
    RunRecord.Setup stored = judged().setup();
    RunFolder folder = new RunFolder(root);
    ObjectNode json = RunFolder.readJson(folder.record(), ObjectNode.class);
    json.put("command", "holdfast chaos run --bug M04 --seed 1 --label");
    json.withObject("/settings").putArray("facts");
    RunFolder.writeJson(folder.record(), json);

    assertThat(stored.countingRule()).isTrue();
    assertThat(Assessment.again(folder, new HtmlPages()).setup()).isEqualTo(stored);

    json.remove("setup");
    RunFolder.writeJson(folder.record(), json);

    assertThat(folder.read().setup().options()).isEqualTo(Map.of("--bug", "M04"));
    assertThat(folder.read().setup().countingRule()).isFalse();
  }
}
