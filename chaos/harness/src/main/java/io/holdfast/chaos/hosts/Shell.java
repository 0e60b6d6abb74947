package io.holdfast.chaos.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.holdfast.chaos.clients.DriverProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs scripts on one machine. A script travels on standard input, so it does not matter whether
 * the command joins its arguments, as ssh does. Thread-safe.
 *
 * @param where the machine, as errors name it
 * @param command a local command that starts {@code sh} there
 * @param directory in which {@code command} starts
 */
record Shell(String where, String command, Path directory, Duration timeout) {
  static final String LOCAL = "sh";

  private static final int OUTPUT_BYTES_MAX = 2 * Scripts.LOG_BYTES_MAX;
  private static final int QUOTED_LINES_MAX = 10;

  /** A shell on the harness's machine. */
  static Shell local(Inventory inventory) {
    return new Shell("this machine", LOCAL, inventory.directory(), inventory.timeout());
  }

  Shell within(Duration other) {
    return new Shell(where, command, directory, other);
  }

  /**
   * Runs a script under {@code set -e}.
   *
   * @param what the script does, for errors
   * @return its standard output and error
   * @throws IOException if it failed, or may not have run to its end
   */
  String run(String what, String script) throws IOException, InterruptedException {
    // Files, because a process that the command leaves behind would keep a pipe open.
    Path in = Files.createTempFile("chaos-shell", ".sh");
    Path out = Files.createTempFile("chaos-shell", ".out");
    Path err = Files.createTempFile("chaos-shell", ".err");
    try {
      String mark = UUID.randomUUID().toString();
      // The shell reads the whole group before it runs any of it, so a lost connection cannot
      // leave half a script. The marks set the output apart from login banners.
      String group = "{\necho %s\n(\nset -e\n%s\n)\necho \"%s $?\"\nexit\n} </dev/null 2>&1\n";
      Files.write(in, group.formatted(mark, script, mark).getBytes(UTF_8));
      boolean ended = execute(in, out, err);
      String output = read(out);
      Matcher result =
          Pattern.compile("(?s)" + mark + "\n(.*)" + mark + " (\\d+)\n").matcher(output);
      if (!result.find()) {
        String how;
        if (!ended) {
          how = "did not end within " + timeout.toSeconds() + " s ('timeoutSeconds')";
        } else if (output.contains(mark)) {
          how = "was cut off";
        } else {
          how =
              "did not run; the field 'shell' (%s) must start sh and pass on standard input"
                  .formatted(command);
        }
        throw new IOException(message(what, how, output.replace(mark, "") + read(err)));
      }
      if (!result.group(2).equals("0")) {
        String message = message(what, "exited with " + result.group(2), result.group(1));
        throw new Failed(message, Integer.parseInt(result.group(2)));
      }
      return result.group(1);
    } finally {
      for (Path file : List.of(in, out, err)) {
        Files.deleteIfExists(file);
      }
    }
  }

  private boolean execute(Path in, Path out, Path err) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(DriverProcess.shell(command))
            .directory(directory.toFile())
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      return process.waitFor(timeout.toMillis(), MILLISECONDS);
    } finally {
      if (process.isAlive()) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  private static String read(Path file) throws IOException {
    try (InputStream content = Files.newInputStream(file)) {
      return new String(content.readNBytes(OUTPUT_BYTES_MAX), UTF_8);
    }
  }

  private String message(String what, String how, String output) {
    return "on " + where + ", " + what + " " + how + excerpt(output);
  }

  /** A command ran on the machine, and did not succeed. */
  static final class Failed extends IOException {
    private static final long serialVersionUID = 1L;
    private static final int SIGNALLED = 128;

    private final int exitCode;

    Failed(String message, int exitCode) {
      super(message);
      this.exitCode = exitCode;
    }

    boolean isBySignal() {
      return exitCode > SIGNALLED;
    }
  }

  /** The end of some output, to append to a sentence. */
  static String excerpt(String output) {
    List<String> lines = output.strip().lines().toList();
    List<String> last = lines.subList(Math.max(0, lines.size() - QUOTED_LINES_MAX), lines.size());
    return last.isEmpty() ? "" : ": " + String.join("\n", last);
  }
}
