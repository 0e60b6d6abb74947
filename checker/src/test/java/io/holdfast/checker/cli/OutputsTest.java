package io.holdfast.checker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The text, JSON, JUnit XML and the report agree. */
class OutputsTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "3, --strict, valid, 0, false",
    "2, --result incr=value, invalid, 1, false",
    "4, --strict-results, ambiguous, 2, false",
    "4, --result incr=ignored, valid, 0, false",
    "'', --model counter, unchecked, 2, true"
  })
  void allHaveOneConclusion(String third, String options, String word, int code, boolean unchecked)
      throws IOException {
    String history = "op,output,call,return\nincr,1,0,1\nincr,2,2,3\nincr," + third + ",4,5\n";
    Path page = folder.resolve("r.html");
    Path xml = folder.resolve("r.xml");

    Said said = Said.of(options + " --report " + page + " --junit " + xml, history);
    JsonNode json = new ObjectMapper().readTree(Said.of(options + " --json", history).text());

    assertThat(said.code()).isEqualTo(code);
    String line = said.text().lines().findFirst().orElseThrow();
    assertThat(line).startsWith(word + " ");
    assertThat(said.text().contains("not checked: ")).isEqualTo(unchecked);
    assertThat(json.at("/files/0/conclusion").asText()).isEqualTo(word);
    assertThat(json.at("/files/0/unchecked").asBoolean()).isEqualTo(unchecked);
    assertThat(page)
        .content()
        .contains("\"conclusion\":\"" + word + "\",\"unchecked\":" + unchecked);
    assertThat(xml)
        .content()
        .contains("failures=\"" + (code == 1 ? 1 : 0), "errors=\"" + (code == 2 ? 1 : 0));
  }
}
