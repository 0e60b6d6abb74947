package io.holdfast.checker.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manual's example of a user's model, compiled and loaded as the manual says. */
class OwnModelTest {
  private static final String SOURCE = "example/src/test/java/example/VersionedRegister.java";
  private static final String MODEL = "example.VersionedRegister";

  /** Fails in the way that an operation names. */
  private static final String FAULTY =
      """
      import io.holdfast.checker.history.Operation;
      import io.holdfast.checker.model.*;
      import java.util.concurrent.Semaphore;

      class Faulty implements Model<Object> {
        private final Semaphore helperRan = new Semaphore(0);

        public String name() { return "faulty"; }

        public Object initial() { return 0L; }

        public boolean isRelevant(Operation operation) {
          if (operation.function().equals("review")) sneak(new java.io.IOException("too early"));
          return true;
        }

        public Step<Object> step(Object state, Operation operation) {
          switch (operation.function()) {
            case "library": return Step.to(Long.parseLong("x"));
            case "error": throw new AssertionError("unreachable");
            case "checked": sneak(new Exception("undeclared"));
            case "wrapped": throw new RuntimeException("outer", new Error("inner"));
            case "state": return Step.to(new State());
            case "reason": return Step.refused(() -> "" + 1 / (Long) state);
            default:
              if (Thread.currentThread().getName().startsWith("checker-")) {
                helperRan.release();
                sneak(new Exception("on a helper"));
              }
              helperRan.acquireUninterruptibly();
              helperRan.release();
              return Step.to(state);
          }
        }

        @SuppressWarnings("unchecked")
        static <T extends Throwable> void sneak(Throwable thrown) throws T { throw (T) thrown; }
      }

      class State {
        public int hashCode() { throw new UnsupportedOperationException("no hash"); }
      }
      """;

  @TempDir private static Path classes;

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @BeforeAll
  static void compile() throws IOException {
    String faulty = Files.writeString(classes.resolve("Faulty.java"), FAULTY).toString();
    String classPath = System.getProperty("java.class.path");
    String[] arguments = {"-proc:none", "-cp", classPath, "-d", classes.toString(), SOURCE, faulty};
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
    String source = Files.readString(Path.of(SOURCE).resolveSibling("CounterTest.java"));
    assertThat(Path.of("../docs/checker.md"))
        .content(UTF_8)
        .contains(source.substring(source.indexOf("import")));
  }

  @Test
  void anUnansweredWriteMayCountAndAFailureReachesTheModel() {
    String history =
        "op,output,outcome,call,return\nwrite,,info,0,\nread,1,ok,1,2\nwrite,,fail,3,4\n";
    assertThat(check(MODEL, "-", history)).isZero();
    assertThat(output.toString(UTF_8)).contains("2 checked").doesNotContain("not checked");
  }

  @Test
  void aClassThatIsMissingOrNoModelIsAUsageError() {
    assertThat(check("VersionedRegister", "-", "")).isEqualTo(2);
    assertThat(check("java.lang.String", "-", "")).isEqualTo(2);
    assertThat(output.toString(UTF_8)).contains("named with its package", "does not implement");
  }

  @ParameterizedTest
  @CsvSource({
    "library, java.lang.NumberFormatException, Faulty.step(Faulty.java:",
    "error, java.lang.AssertionError: unreachable, Faulty.step(",
    "checked, java.lang.Exception: undeclared, Faulty.step(",
    "wrapped, 'java.lang.RuntimeException: outer, caused by java.lang.Error: inner', Faulty.step(",
    "review, java.io.IOException: too early, Faulty.isRelevant(",
    "state, java.lang.UnsupportedOperationException: no hash, State.hashCode("
  })
  void anExceptionOfTheModelNamesTheModelTheCauseAndThePlace(
      String function, String cause, String place) {
    String history = "op,call,return\n%1$s,0,2\n%1$s,1,3\n".formatted(function);
    assertThat(check("Faulty", "-", history)).isEqualTo(2);
    assertThat(output.toString(UTF_8))
        .contains("model Faulty failed, no verdict: " + cause, "(in " + place)
        .doesNotContain("internal error");
  }

  @Test
  void anExceptionOfAReasonIsNamedAndKeepsTheVerdict() {
    assertThat(check("Faulty", "-", "op,call,return\nreason,0,2\nreason,1,3\n")).isEqualTo(1);
    assertThat(output.toString(UTF_8)).contains("its reason throws java.lang.ArithmeticException");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aCheckedExceptionOnAHelperThreadEndsTheCheck() {
    String history = "op,key,call,return\nhelper,a,0,1\nhelper,b,2,3\n";
    assertThat(check("Faulty", "--threads=2 -", history)).isEqualTo(2);
    assertThat(output.toString(UTF_8)).contains("model Faulty failed", "on a helper");
  }

  @Test
  void anExceptionOutsideTheModelIsNotAttributedToIt() {
    assertThat(OwnModel.failure(MODEL, new IllegalStateException(new Error()))).isEmpty();
  }

  private int check(String model, String words, String input) {
    Stream<String> loading = Stream.of("--model-path", classes.toString(), "--model", model);
    PrintStream out = new PrintStream(output, true, UTF_8);
    return new CheckCommand(new ByteArrayInputStream(input.getBytes(UTF_8)), out, out)
        .run(Stream.concat(loading, Stream.of(words.split(" "))).toArray(String[]::new));
  }
}
