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

  @Test
  void aCallNamesAJacksonThatIsTooOld() throws Exception {
    Path older =
        Files.writeString(
            folder.resolve("PackageVersion.java"),
            """
        package com.fasterxml.jackson.core.json;
        import com.fasterxml.jackson.core.Version;
        public class PackageVersion {
          public static final Version VERSION = new Version(2, 15, 4, null, "", "");
          public static void main(String[] arguments) throws Exception {
            io.holdfast.client.HoldfastClient.connect("localhost:1").lock("a").tryAcquire();
          }
        }
        """);
    String path = folder + File.pathSeparator + System.getProperty("java.class.path");
    tool("javac", "-proc:none", "-cp", path, "-d", folder.toString(), older.toString());

    assertThat(java("-cp", path, "com.fasterxml.jackson.core.json.PackageVersion"))
        .containsPattern("UnavailableException.*needs jackson-core 2.16 or later.* has 2.15.4");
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
    return java("-p", path + File.pathSeparator + classes, "--module=app/app.Main");
  }

  private static String java(String option, String path, String main) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process application =
        new ProcessBuilder(java, option, path, main).redirectErrorStream(true).start();
    return new String(application.getInputStream().readAllBytes(), UTF_8);
  }

  private static void tool(String name, String... arguments) {
    assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }
}
