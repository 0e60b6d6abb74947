package io.holdfast.chaos.processes;

import io.holdfast.chaos.holdfast.cluster.ClientProgram;
import io.holdfast.cli.cluster.RunningJava;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** A client program on this machine. The program binds a loopback address of its own. */
record ProcessClient(Process process) implements ClientProgram {
  static ClientProgram start(Class<?> main, long seed, List<String> peers) throws IOException {
    String classPath = System.getProperty("java.class.path");
    return new ProcessClient(
        new ProcessBuilder(
                ClientProgram.command(RunningJava.program(), classPath, main, seed, peers))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start());
  }

  @Override
  public String firstLine() throws IOException {
    try (BufferedReader output = process.inputReader(StandardCharsets.US_ASCII)) {
      return Objects.requireNonNullElse(output.readLine(), "");
    }
  }

  @Override
  public void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}
