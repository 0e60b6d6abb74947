package io.holdfast.checker.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.model.Models;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupedTimesTest {
  @ParameterizedTest
  @CsvSource({"1.200,12.350,true", "0.200,12.350,false", "1.25,12.350,false", "1200,12350,false"})
  void aNoteSaysIfEveryDotMaySeparateThousands(
      String call, String returned, boolean isNoted, @TempDir Path folder) throws IOException {
    Path file = folder.resolve("history.csv");
    Files.writeString(
        file, "client;op;input;call_ms;return_ms\n1;write;1;" + call + ";" + returned + "\n");

    var history = HistoryReader.readFile(file, ReadOptions.defaults()).history();

    assertThat(Review.of(Models.named("register"), history).notes())
        .filteredOn(it -> it.kind() == Note.Kind.GROUPED_TIMES)
        .hasSize(isNoted ? 1 : 0);
  }
}
