package io.holdfast.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import io.holdfast.api.Reply;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that is a Java module. */
@Tag("slow")
class ModulePathTest {
  private static final String MAIN =
      """
      package app;
      public class Main {
        public static void main(String[] arguments) throws Exception {
          io.holdfast.client.HoldfastClient.connect("localhost:1").close();
          Class.forName("io.holdfast.api.ProtocolCodec");
          System.out.print("started");
        }
      }
      """;

  @TempDir private Path folder;

  @Test
  void theModuleDeclarationOfTheManualWorksAndAnErrorNamesAMissingLine() throws Exception {
    String path =
        String.join(
            File.pathSeparator,
            jarOf(HoldfastClient.class, "io.holdfast.client"),
            jarOf(Reply.class, "io.holdfast.api"),
            jarOf(JsonFactory.class, "unused"));
    Matcher lines =
        Pattern.compile("requires [a-z.]+;")
            .matcher(Files.readString(Path.of("../../docs/client.md")));
    String documented = String.join("", lines.results().map(it -> it.group()).toList());

    assertThat(run(path, documented)).isEqualTo("started");
    assertThat(run(path, "requires io.holdfast.client;"))
        .contains("add 'requires com.fasterxml.jackson.core;'");
  }

  private String jarOf(Class<?> type, String module) throws Exception {
    Path place = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    if (!Files.isDirectory(place)) {
      return place.toString();
    }
    String jar = folder.resolve(module + ".jar").toString();
    tool("jar", "--create", "--file", jar, "-C", place.toString(), ".");
    return jar;
  }

  private String run(String path, String requires) throws Exception {
    Path module =
        Files.writeString(folder.resolve("module-info.java"), "module app {" + requires + "}");
    Path main = Files.writeString(folder.resolve("Main.java"), MAIN);
    String classes = folder.resolve("classes").toString();
    tool("javac", "-p", path, "-d", classes, module.toString(), main.toString());
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process application =
        new ProcessBuilder(java, "-p", path + File.pathSeparator + classes, "-m", "app/app.Main")
            .redirectErrorStream(true)
            .start();
    return new String(application.getInputStream().readAllBytes(), UTF_8);
  }

  private static void tool(String name, String... arguments) {
    assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }
}
