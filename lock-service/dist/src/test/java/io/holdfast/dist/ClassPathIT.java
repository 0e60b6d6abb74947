package io.holdfast.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;

/** The launcher gives client commands only some of the jars. */
@Tag("slow")
class ClassPathIT {
  @TempDir private Path home;

  @BeforeEach
  void installWithAJavaThatPrintsItsClassPath() throws IOException {
    for (String built : List.of("holdfast-cli.jar", "lib")) {
      Files.createSymbolicLink(home.resolve(built), Path.of("../cli/target", built).toRealPath());
    }
    Path java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
    Files.writeString(
        java, "#!/bin/sh\nuntil [ \"$1\" = -cp ]; do shift; done; printf %s \"$2\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
  }

  @Test
  void noClientCommandReachesAClassOutsideItsClassPath() throws IOException {
    String clientJars = classPathOf("--help");
    Deque<String> open = new ArrayDeque<>(List.of(Main.class.getName()));
    Set<String> withOtherJars = new HashSet<>();
    for (Class<?> command : Main.class.getAnnotation(Command.class).subcommands()) {
      if (classPathOf(command.getAnnotation(Command.class).name()).equals(clientJars)) {
        addWithSubcommands(command, open);
      } else {
        withOtherJars.add(command.getName());
      }
    }

    Map<String, List<Use>> uses = usesOfOurClasses(clientJars);
    Set<String> reached = new HashSet<>();
    List<Use> missing = new ArrayList<>();
    while (!open.isEmpty()) {
      for (Use use : uses.getOrDefault(open.remove(), List.of())) {
        if (!use.found()) {
          missing.add(use);
        } else if (!withOtherJars.contains(use.used()) && reached.add(use.used())) {
          open.add(use.used());
        }
      }
    }

    assertThat(reached).contains("io.holdfast.cli.job.JobGuard", "io.holdfast.client.Lease");
    assertThat(missing).isEmpty();
  }

  /** jdeps does not see a class that only an annotation names. */
  private static void addWithSubcommands(Class<?> command, Deque<String> names) {
    names.add(command.getName());
    for (Class<?> subcommand : command.getAnnotation(Command.class).subcommands()) {
      addWithSubcommands(subcommand, names);
    }
  }

  private record Use(String user, String used, boolean found) {}

  private static Map<String, List<Use>> usesOfOurClasses(String classPath) {
    List<String> arguments =
        new ArrayList<>(
            List.of("--multi-release", "17", "-verbose:class", "-filter:none", "-cp", classPath));
    for (String jar : classPath.split(":", -1)) {
      if (Path.of(jar).getFileName().toString().startsWith("holdfast-")) {
        arguments.add(jar);
      }
    }
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    int exitCode =
        ToolProvider.findFirst("jdeps")
            .orElseThrow()
            .run(out, out, arguments.toArray(String[]::new));
    assertThat(exitCode).as("%s", text).isZero();

    Map<String, List<Use>> uses = new HashMap<>();
    for (String line : text.toString().lines().filter(it -> it.startsWith(" ")).toList()) {
      String[] words = line.strip().split(" +", 4); // user -> used place
      // No annotation is needed to run.
      boolean found = !line.endsWith("not found") || words[2].startsWith("org.jspecify.");
      uses.computeIfAbsent(words[0], user -> new ArrayList<>())
          .add(new Use(words[0], words[2], found));
    }
    return uses;
  }

  private String classPathOf(String command) throws IOException {
    ProcessBuilder launcher = new ProcessBuilder("sh", "bin/holdfast", command);
    launcher.environment().put("HOLDFAST_HOME", home.toString());
    return new String(launcher.start().getInputStream().readAllBytes(), UTF_8);
  }
}
