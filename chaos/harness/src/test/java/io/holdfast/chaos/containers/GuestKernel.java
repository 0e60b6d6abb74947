package io.holdfast.chaos.containers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Debian's kernel as a process (User-mode Linux), which sees this machine's files read-only. */
final class GuestKernel implements AutoCloseable {
  static final Path PROGRAM = Path.of("/usr/bin/linux.uml");

  private static final String INIT =
      """
      #!/bin/sh
      export PATH=/run/bin:/usr/sbin:/usr/bin:/sbin:/bin
      mount -t proc proc /proc
      mount -t tmpfs run /run
      mount -t sysfs sys /sys
      mkdir /run/lib /run/bin
      ln -s /usr/sbin/iptables-legacy /run/bin/iptables # Its nf_tables has no IPv4.
      ln -s /usr/lib/uml/modules /run/lib/modules
      : >/run/modules.conf
      printf '#!/bin/sh\\nexec modprobe -d /run -C /run/modules.conf "$@"\\n' >/run/modprobe
      chmod +x /run/modprobe
      echo /run/modprobe >/proc/sys/kernel/modprobe
      stty -echo
      echo @0
      while read -r script; do
        sh -e "$script" </dev/null >/run/output 2>&1
        status=$?
        cat /run/output
        printf '\\n@%s\\n' $status
      done
      """;

  private final Path directory;
  private final Process process;
  private final BufferedReader console;

  GuestKernel(Path directory) throws IOException {
    this.directory = directory;
    Path init = Files.writeString(directory.resolve("init"), INIT);
    Files.setPosixFilePermissions(init, PosixFilePermissions.fromString("rwx------"));
    // When it ends, it signals its whole process group.
    ProcessBuilder command =
        new ProcessBuilder(
            "setsid",
            PROGRAM.toString(),
            "mem=256M",
            "rootfstype=hostfs",
            "ro",
            "quiet",
            "con=null",
            "con0=fd:0,fd:1",
            "init=" + init,
            "uml_dir=" + directory);
    process = command.redirectErrorStream(true).start();
    console = process.inputReader(UTF_8);
    String unused = output("the start");
  }

  /** Runs a script as root. */
  String run(String script) throws IOException {
    process.getOutputStream().write((file(script) + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
    return output(script);
  }

  /** A new file that the guest can read. */
  Path file(String content) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "script", ""), content);
  }

  /** Makes it a kernel that has all modules but these. */
  void lack(String... modules) throws IOException {
    run(": >/run/modules.conf");
    for (String module : modules) {
      run(
          "echo install %1$s /bin/false >>/run/modules.conf; ! grep -q '^%1$s ' /proc/modules || rmmod %1$s"
              .formatted(module));
    }
  }

  private String output(String of) throws IOException {
    StringBuilder output = new StringBuilder();
    for (String line = console.readLine(); line != null; line = console.readLine()) {
      if (line.equals("@0")) {
        return output.toString().strip();
      } else if (line.startsWith("@")) {
        throw new IOException(of + " failed: " + output);
      }
      output.append(line).append('\n');
    }
    throw new IllegalStateException("the guest kernel ended during " + of + ": " + output);
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
