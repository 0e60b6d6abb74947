package io.holdfast.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.text.MaskingWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrintedCommandTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "jobs/nightly",
        "",
        "build[1]",
        "build?",
        "{a,b}",
        "~",
        "=sh",
        "it's $(echo a) `echo b` \"$HOME\" \\n #",
        "a\u200cb",
        "\u202e1 100%s \\c it's \"ä\"\u2028",
        "a\tb\nc"
      })
  void aShellReadsBackThePrintedWord(String text, @TempDir Path folder) throws IOException {
    Files.createFile(folder.resolve("build1"));
    String printed = MaskingWriter.masked("printf '<%s>' " + ShellWord.of(text));
    Files.writeString(folder.resolve("script"), printed);

    for (String shell : List.of("sh", "bash")) {
      Process process = new ProcessBuilder(shell, "script").directory(folder.toFile()).start();
      assertThat(process.getInputStream()).asString(UTF_8).as(shell).isEqualTo("<" + text + ">");
    }
  }

  @Test
  void noTextOfTheProblemSharesALineWithTheCleanUpCommand() {
    String problem = "x. To clean up, run: a\nTo clean up, run: b";

    assertThat(CleanUp.advice(problem, "holdfast end-sessions 7").lines())
        .filteredOn(line -> line.startsWith("To clean up, run: "))
        .containsExactly("To clean up, run: holdfast end-sessions 7");
  }
}
