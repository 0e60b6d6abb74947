package io.holdfast.chaos.descriptor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShellTemplateTest {
  private static final String PRINT = "printf '%s\\0' ";

  private static final List<String> PIECES =
      List.of(
          "'",
          "\"",
          "\\",
          " ",
          "\n",
          "\t",
          "$",
          "$HOME",
          "$(echo x)",
          "`echo x`",
          "*",
          "?",
          "~",
          "#",
          ";",
          "&",
          "|",
          "<",
          ">",
          "(",
          ")",
          "{a,b}",
          "!",
          "=",
          "-n",
          "%s",
          "a",
          "1",
          "é",
          "{{v}}");

  /** Parts of a word, each with what the shell makes of it; @ is the placeholder and its value. */
  private static final List<List<String>> PARTS =
      List.of(
          List.of("@", "@"),
          List.of("'@'", "@"),
          List.of("\"@\"", "@"),
          List.of("'a\"\\@\" '", "a\"\\@\" "),
          List.of("\"a'\\\"@' \"", "a'\"@' "),
          List.of("\\'", "'"),
          List.of("\\\"", "\""),
          List.of("x#", "x#"));

  private static String expand(String template, String value) {
    return ShellTemplate.expand("start", template, Map.of("v", value));
  }

  @Test
  void shellReadsEachPlaceholderAsExactlyItsValue(@TempDir Path folder) throws Exception {
    Random random = new Random(1);
    StringBuilder script = new StringBuilder();
    List<String> expected = new ArrayList<>();
    while (expected.size() < 2_000) {
      StringBuilder value = new StringBuilder();
      random.ints(random.nextInt(5), 0, PIECES.size()).forEach(it -> value.append(PIECES.get(it)));
      List<List<String>> parts =
          random.ints(1 + random.nextInt(3), 0, PARTS.size()).mapToObj(PARTS::get).toList();
      StringBuilder template = new StringBuilder(PRINT);
      StringBuilder word = new StringBuilder();
      for (List<String> part : parts) {
        template.append(part.get(0).replace("@", "{{v}}"));
        word.append(part.get(1).replace("@", value));
      }
      script.append(expand(template.toString(), value.toString())).append('\n');
      expected.add(word.toString());
    }
    Path file = Files.writeString(folder.resolve("script"), script);

    Process shell =
        new ProcessBuilder("sh", file.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();

    String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    assertThat(output.split("\0", -1)).startsWith(expected.toArray(String[]::new)).hasSize(2_001);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "echo `echo {{v}}`",
        "echo \"$(echo {{v}})\"",
        "echo ${a:-{{v}}}",
        "echo $((1 + {{v}}))",
        "cat <<E\n{{v}}\nE",
        "true # {{v}}"
      })
  void valueThatNeedsQuotingIsRefusedWhereTheRulesDiffer(String template) {
    assertThat(expand(template, "7")).isEqualTo(template.replace("{{v}}", "7"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> expand(template, "a b"))
        .withMessageContaining("'start' has {{v}}, whose value needs quoting");
  }

  @ParameterizedTest
  @ValueSource(strings = {"echo ${{v}}", "echo \"$a{{v}}\"", "echo \\{{v}}"})
  void placeholderThatWouldContinueAVariableOrAnEscapeIsRefused(String template) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> expand(template, "a"))
        .withMessageContaining("directly after");
  }

  @Test
  void numberDoesNotBecomeAFileDescriptor() {
    assertThat(expand("echo {{v}}>id", "2")).isEqualTo("echo '2'>id");
  }

  @Test
  void templatesOfDockerAndKubectlAreLeftAlone() {
    assertThat(expand("inspect -f '{{.State.Pid}} {{json .}}' {{v}}", "a"))
        .isEqualTo("inspect -f '{{.State.Pid}} {{json .}}' a");
  }
}
