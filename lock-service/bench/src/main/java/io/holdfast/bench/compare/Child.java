package io.holdfast.bench.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Runs a program to its end, with this process's Java and standard error. */
final class Child {
  private Child() {}

  static String output(List<String> command) throws IOException {
    return output(command, Map.of());
  }

  /**
   * Returns what it prints.
   *
   * @throws IOException unless it exits with 0
   */
  static String output(List<String> command, Map<String, String> environment) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    int code = process.onExit().join().exitValue();
    if (code != 0) {
      throw new IOException("exit code " + code + " from " + String.join(" ", command));
    }
    return text.strip();
  }
}
