package io.holdfast.jdbc;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A database server of the test's own, with a new data directory, on a free port. */
final class ServerProcess implements AutoCloseable {
  private final Path data =
      Path.of(System.getProperty("java.io.tmpdir"), "holdfast-guard-" + UUID.randomUUID());
  private final int port = freePort();
  private Process process;

  Path data() {
    return data;
  }

  int port() {
    return port;
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Finds a program in the PATH or in one of the folders given. */
  static Optional<Path> program(String name, List<Path> otherFolders) {
    return Stream.concat(
            Stream.of(System.getenv("PATH").split(":")).map(Path::of), otherFolders.stream())
        .map(folder -> folder.resolve(name))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Runs a program to its end. */
  void run(Path program, String... arguments) throws IOException, InterruptedException {
    Process once = begin(program, arguments);
    String said = new String(once.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (once.waitFor() != 0) {
      throw new IOException(program + ": " + said);
    }
  }

  /** Starts the server, and returns when it has said that it is ready. */
  void start(String ready, Path program, String... arguments) throws IOException {
    process = begin(program, arguments);
    BufferedReader output = process.inputReader();
    StringBuilder said = new StringBuilder();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      said.append(line).append('\n');
      if (line.contains(ready)) {
        Thread reader = new Thread(() -> output.lines().forEach(ignored -> {}), "server-output");
        reader.setDaemon(true);
        reader.start();
        return;
      }
    }
    throw new IOException(program + ": " + said);
  }

  /** Database servers refuse to run as root; 65534 is the user without rights. */
  private static Process begin(Path program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (System.getProperty("user.name").equals("root")) {
      command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--"));
    }
    command.add(program.toString());
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).directory(new File("/")).redirectErrorStream(true).start();
  }

  @Override
  public void close() {
    process.toHandle().destroy(); // process.destroy() would close the output under its reader.
    try {
      process.waitFor();
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
