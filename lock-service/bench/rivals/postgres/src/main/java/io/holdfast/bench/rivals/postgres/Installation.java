package io.holdfast.bench.rivals.postgres;

import io.holdfast.bench.worker.Executables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** PostgreSQL's programs. They refuse to run as root, so root runs them as the user nobody. */
final class Installation {
  private static final int NOBODY = 65_534;

  private final Path postgres;
  private final boolean isRoot;

  /**
   * @param directory the system's own, inside that of the comparison; this process has made both
   */
  Installation(Path directory) throws IOException {
    this.postgres =
        Executables.find("postgres")
            .orElseThrow(() -> new IOException("PostgreSQL is not installed"))
            .toRealPath();
    this.isRoot = Files.getAttribute(directory, "unix:uid").equals(0);
    allowPassage(Objects.requireNonNull(directory.getParent()));
    allowPassage(directory);
  }

  private void allowPassage(Path folder) throws IOException {
    if (isRoot) {
      Files.setAttribute(folder, "unix:gid", NOBODY);
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x---"));
    }
  }

  /** Makes a file private to the user of the programs. */
  void handOver(Path file, String permissions) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    if (isRoot) {
      Files.setAttribute(file, "unix:uid", NOBODY);
    }
  }

  /** The data directory in a member's folder. It is created if necessary. */
  Path dataDirectory(Path folder) throws IOException {
    allowPassage(folder);
    Path data = Files.createDirectories(folder.resolve("data"));
    handOver(data, "rwx------");
    return data;
  }

  List<String> command(String program, List<String> arguments) {
    List<String> command = new ArrayList<>();
    if (isRoot) {
      // The programs must be able to enter their working directory.
      command.addAll(List.of("env", "--chdir=/"));
      command.addAll(
          List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups", "--"));
    }
    command.add(postgres.resolveSibling(program).toString());
    command.addAll(arguments);
    return command;
  }

  /** Runs a program to its end. The user's own variables could direct it to another server. */
  void run(Map<String, String> variables, String program, String... arguments)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command(program, List.of(arguments)));
    builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
    builder.environment().putAll(variables);
    Process process = builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      String hint =
          isRoot ? " as the user nobody, who must be able to reach the directory of --data" : "";
      throw new IOException(program + " failed" + hint + ": " + errors.strip());
    }
  }
}
