package io.holdfast.chaos.mutation;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * A simulator in a JVM of its own, which is started when needed. Mutants are swapped in and out, so
 * that the code of the other classes stays compiled.
 */
final class WorkerProcess implements Simulator {
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

  private static final List<String> OPTIONS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:-UsePerfData",
          "-Xmx1g",
          "-Xmn128m",
          "-XX:+ExitOnOutOfMemoryError",
          // As for 'holdfast simulate'. Less inlining also means less to recompile after a swap.
          "-XX:MaxInlineLevel=4",
          "-XX:InlineSmallCode=500",
          "-XX:FreqInlineSize=60",
          // Standard output carries the results.
          "-XX:+DisplayVMOutputToStderr",
          "-Xlog:disable",
          "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
          "-Dslf4j.internal.verbosity=WARN");

  private record Connection(Process process, ObjectOutputStream out, ObjectInputStream in) {}

  private final Mutator mutator;
  private final Map<String, byte[]> probed;
  private @Nullable Connection connection;
  private @Nullable Mutant installed;

  /** Takes the result of {@link Probes#of}, for all mutants that it will be given. */
  WorkerProcess(Mutator mutator, Map<String, byte[]> probed) {
    this.mutator = mutator;
    this.probed = probed;
  }

  @Override
  public Run.Result run(Run run, @Nullable Mutant mutant, Duration cpuMax) throws Aborted {
    Map<String, byte[]> classFiles = new HashMap<>();
    if (connection == null) {
      connection = start();
      classFiles.putAll(probed);
    }
    if (!Objects.equals(mutant, installed)) {
      if (installed != null) {
        classFiles.put(installed.className(), probed.get(installed.className()));
      }
      if (mutant != null) {
        classFiles.put(mutant.className(), mutator.classFileOf(mutant));
      }
      installed = mutant;
    }
    try {
      connection.out().reset();
      connection.out().writeObject(new Worker.Request(classFiles, run, cpuMax));
      connection.out().flush();
      return (Run.Result) connection.in().readObject();
    } catch (IOException | ClassNotFoundException broken) {
      String reason = reasonOfExit(connection.process(), broken);
      close();
      throw new Aborted(reason);
    }
  }

  private static String reasonOfExit(Process process, Exception broken) {
    try {
      if (!process.waitFor(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        return "unreadable result (" + broken + ")";
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
    return switch (process.exitValue()) {
      case Worker.TIMED_OUT -> "timed out";
      case Worker.OUT_OF_MEMORY -> "out of memory";
      default -> "the JVM exited with " + process.exitValue();
    };
  }

  private static Connection start() {
    try {
      Path agent = Files.createTempFile("holdfast-mutate", ".jar");
      agent.toFile().deleteOnExit();
      writeAgent(agent);
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(OPTIONS);
      command.add("-javaagent:" + agent);
      command.addAll(List.of("-cp", System.getProperty("java.class.path"), Worker.class.getName()));
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      return new Connection(
          process,
          new ObjectOutputStream(process.getOutputStream()),
          new ObjectInputStream(process.getInputStream()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start a JVM for the simulator", e);
    }
  }

  /** The agent's class is on the class path, so its jar needs only a manifest. */
  private static void writeAgent(Path jar) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", Worker.class.getName());
    manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.process().destroyForcibly();
    }
    connection = null;
    installed = null;
  }
}
