package io.holdfast.cli;

import static io.holdfast.fixtures.Waits.await;

import io.holdfast.cli.cluster.RunningJava;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A command in a process group of its own and without a terminal, as under a supervisor. */
public final class CommandProcess implements AutoCloseable {
  private final Path output;
  private final Process process;

  public CommandProcess(Path folder, Map<String, String> variables, List<String> arguments)
      throws IOException {
    output = Files.createTempFile(folder, "output", "");
    ProcessBuilder builder = builder(arguments).redirectErrorStream(true);
    builder.environment().putAll(variables);
    process = builder.redirectOutput(output.toFile()).start();
  }

  /** The build may run under nohup or in the background, where HUP or INT is ignored. */
  static ProcessBuilder builder(List<String> arguments) {
    List<String> line = new ArrayList<>(List.of("env", "--default-signal", "setsid"));
    line.addAll(program());
    line.addAll(arguments);
    return new ProcessBuilder(line);
  }

  /** The words before a command's name. As in the launcher, its JVM is set up for a short life. */
  public static List<String> program(String... jvmOptions) {
    List<String> line = new ArrayList<>(List.of(RunningJava.program()));
    line.addAll(RunningJava.withCollector(List.of("-XX:TieredStopAtLevel=1")));
    line.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0"));
    line.addAll(List.of(jvmOptions));
    line.addAll(RunningJava.classOptions());
    line.add(Main.class.getName());
    return line;
  }

  public Process process() {
    return process;
  }

  /** Standard output and standard error so far. */
  public String output() throws IOException {
    return Files.readString(output);
  }

  public void awaitOutput(String text) {
    await(text).until(this::output, it -> it.contains(text));
  }

  public void signal(String name) throws Exception {
    ClusterTest.signal(name, process.pid());
  }

  public void signalGroup(String name) throws Exception {
    ClusterTest.signal(name, -process.pid());
  }

  public int awaitExit() throws InterruptedException {
    return process.waitFor();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
