package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.locks.codec.CommandCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Logs of every feature level and of every rise, with the results and states that a release
 * computed for them. Every later version must compute the same, or a stored log would replay to
 * another state. A recorded log is never edited; {@link GoldenCommands} says how to add one.
 */
class GoldenLogsTest {
  private static final Path FOLDER = Path.of("src", "test", "golden");

  static List<Path> logs() throws IOException {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("logs")
  void aLogLeadsToTheRecordedResultsAndStates(Path log) throws IOException {
    GoldenLog.verify(log);
  }

  @Test
  void everyLevelAndEveryRiseHasALog() {
    assertThat(FOLDER.resolve(GoldenCommands.fileName(0, 0))).exists();
    for (int level = 1; level <= CommandCodec.LEVEL_MAX; level++) {
      assertThat(FOLDER.resolve(GoldenCommands.fileName(level, level))).exists();
      assertThat(FOLDER.resolve(GoldenCommands.fileName(level - 1, level))).exists();
    }
  }
}
