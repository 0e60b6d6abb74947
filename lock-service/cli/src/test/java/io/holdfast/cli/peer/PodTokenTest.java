package io.holdfast.cli.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which token a pod presents after its file was rotated. */
class PodTokenTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      nullValues = "missing",
      textBlock =
          """
          HOLDFAST_BEARER_TOKEN_FILE,         own,     own, rotated, false
          HOLDFAST_BEARER_TOKEN_FILE,         own,     '',  rotated, false
          HOLDFAST_BEARER_TOKEN_FILE,         another, own, own,     true
          HOLDFAST_BEARER_TOKEN_FILE,         '',      own, own,     true
          HOLDFAST_BEARER_TOKEN_FILE,         missing, own, own,     true
          DEFAULT_HOLDFAST_BEARER_TOKEN_FILE, earlier, own, rotated, false
          DEFAULT_HOLDFAST_BEARER_TOKEN_FILE, missing, own, own,     true
          """)
  void aFileIsFollowedUnlessItWouldDisplaceThePodsOwnToken(
      String variable, String inFile, String inVariable, String presented, boolean warns)
      throws IOException {
    Path file = folder.resolve("token");
    if (inFile != null) {
      Files.writeString(file, inFile + "\n");
    }
    List<String> warnings = new ArrayList<>();
    Map<String, String> variables =
        Map.of(variable, file.toString(), "HOLDFAST_BEARER_TOKEN", inVariable);

    Supplier<String> token = PodCommand.token(variables, warnings::add).orElseThrow();
    Files.writeString(file, "rotated");

    assertThat(token.get()).isEqualTo(presented);
    assertThat(!warnings.isEmpty()).as("%s", warnings).isEqualTo(warns);
  }
}
