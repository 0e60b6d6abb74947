package io.holdfast.checker.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's example of a user's model, compiled and loaded as the manual says. */
class OwnModelTest {
  private static final String SOURCE = "example/src/test/java/example/VersionedRegister.java";
  private static final String MODEL = "example.VersionedRegister";

  @TempDir private static Path classes;

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @BeforeAll
  static void compile() {
    String[] arguments = {
      "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", classes.toString(), SOURCE
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
  }

  @Test
  void aViolationIsExplainedInTheModelsWords() {
    assertThat(check(MODEL, "../docs/histories/versions.csv", "")).isEqualTo(1);
    assertThat(output.toString(UTF_8))
        .contains("the version must be 2", "model versioned-register");
  }

  @Test
  void theManualQuotesTheExample() throws IOException {
    String source = Files.readString(Path.of(SOURCE));
    assertThat(Path.of("../docs/checker.md"))
        .content(UTF_8)
        .contains(source.substring(source.indexOf("/**")));
  }

  @Test
  void anUnansweredWriteMayCountAndAnIgnoredFailureIsNoted() {
    String history =
        "op,output,outcome,call,return\nwrite,,info,0,\nread,1,ok,1,2\nwrite,,fail,3,4\n";
    assertThat(check(MODEL, "-", history)).isZero();
    assertThat(output.toString(UTF_8)).contains("1 failure was not checked");
  }

  @Test
  void aClassThatIsMissingOrNoModelIsAUsageError() {
    assertThat(check("VersionedRegister", "-", "")).isEqualTo(2);
    assertThat(check("java.lang.String", "-", "")).isEqualTo(2);
    assertThat(output.toString(UTF_8)).contains("named with its package", "does not implement");
  }

  private int check(String model, String file, String input) {
    PrintStream out = new PrintStream(output, true, UTF_8);
    return new CheckCommand(new ByteArrayInputStream(input.getBytes(UTF_8)), out, out)
        .run("--model-path", classes.toString(), "--model", model, file);
  }
}
