package io.holdfast.checker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.model.Models;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A wrong comparison in each model: the random histories must show every one. */
@Tag("slow")
class PlantedBugsTest {
  private static final Path SOURCES = Path.of("src/main/java/io/holdfast/checker/model");
  private static final long HISTORIES_MAX = 20_000;

  @TempDir private Path folder;

  /**
   * A bug in the source of a model.
   *
   * @param right text that stands in the source once
   * @param wrong what takes its place
   */
  private record Bug(String model, String file, String right, String wrong) {}

  static Stream<Bug> bugs() {
    return Stream.of(
        new Bug("register", "Register", "equals(operation.output(), state.value()", "equals(1, 1"),
        new Bug(
            "cas-register",
            "Register",
            "equals(pair.get(0), state.value()",
            "equals(pair.get(1), 1L"),
        new Bug("multi-register", "MultiRegister", "registers.find(", "state.find("),
        new Bug("unordered-queue", "UnorderedQueue", "copies == 0", "by < 0"),
        new Bug("kv", "KeyValue", "state.is(text(", "state.isBeginningOf(text("),
        new Bug("queue", "Queue", "state.get(0).equals(", "state.contains("),
        new Bug("set", "SetModel", "&& !said.add(element)", "&& said.add(element) && false"),
        new Bug(
            "counter",
            "Counter",
            "said != (before ? state : after)",
            "said > (before ? state : after)"),
        new Bug(
            "mutex",
            "Mutex",
            "return held\n        ? Step.refused(Violation.DOUBLE",
            "return !held\n        ? Step.refused(Violation.DOUBLE"),
        new Bug("owner-mutex", "OwnerMutex", "holder == process", "holder >= process"),
        new Bug("reentrant-mutex", "OwnerMutex", "count() == 1", "count() >= 1"),
        new Bug("fenced-lock", "FencedLock", "token <= most", "last <= most"),
        new Bug("dense-fenced-lock", "FencedLock", "token - 1 > state", "token - 2 > state"),
        new Bug("reentrant-fenced-lock", "FencedLock", "releases() > 1", "releases() > 2"),
        new Bug("leased-lock", "FencedLock", ">= state.leaseEnd", "> state.leaseEnd"),
        new Bug("rw-lock", "SharedLock", "token > state.last()", "token >= state.last()"),
        new Bug("semaphore", "Semaphore", "+ permits <= inForce", "+ permits < inForce"));
  }

  @Test
  void everyModelHasItsBug() {
    assertThat(bugs().map(Bug::model)).containsExactlyInAnyOrderElementsOf(Models.NAMES);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void aWrongComparisonIsFound(Bug bug) throws Exception {
    compile(bug);
    List<URL> places = List.of(folder.toUri().toURL(), placeOf(Models.class), placeOf(getClass()));
    try (URLClassLoader loader = new OwnCheckerLoader(places)) {
      LongUnaryOperator search =
          (LongUnaryOperator)
              loader
                  .loadClass(WrongModel.class.getName())
                  .getConstructor(String.class)
                  .newInstance(bug.model());
      assertThat(search.applyAsLong(HISTORIES_MAX)).as("seed that shows %s", bug).isNotNegative();
    }
  }

  private void compile(Bug bug) throws IOException {
    String source = Files.readString(SOURCES.resolve(bug.file() + ".java"));
    assertThat(source.split(Pattern.quote(bug.right()), -1))
        .as("%s stands in %s once", bug.right(), bug.file())
        .hasSize(2);
    Path file = folder.resolve(bug.file() + ".java");
    Files.writeString(file, source.replace(bug.right(), bug.wrong()));
    JavaCompiler compiler = Objects.requireNonNull(ToolProvider.getSystemJavaCompiler(), "no JDK");
    String classPath = System.getProperty("java.class.path");
    List<String> arguments =
        List.of(
            "-proc:none", "-nowarn", "-cp", classPath, "-d", folder.toString(), file.toString());
    assertThat(compiler.run(null, null, null, arguments.toArray(String[]::new))).isZero();
  }

  private static URL placeOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  /** Loads the checker anew, the wrong model before the right one. */
  private static final class OwnCheckerLoader extends URLClassLoader {
    OwnCheckerLoader(List<URL> places) {
      super(places.toArray(URL[]::new), OwnCheckerLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      synchronized (getClassLoadingLock(name)) {
        if (!name.startsWith("io.holdfast.")) {
          return super.loadClass(name, resolve);
        }
        Class<?> known = findLoadedClass(name);
        return known != null ? known : findClass(name);
      }
    }
  }
}
