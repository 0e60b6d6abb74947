package io.holdfast.cli.peer;

import io.holdfast.server.HoldfastServer;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd that the peer serves, and from then on that its event loop still turns, so that a
 * peer that hangs is started again. Does nothing where {@code NOTIFY_SOCKET} is not set. Java
 * cannot write to that socket itself; {@code systemd-notify} can.
 *
 * <p>After an update of Java this JVM can start no program, so a shell stands by to do that. It is
 * the second choice, because under {@code NotifyAccess=main} only the JVM's own child is heard.
 */
final class ServiceManager {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.cli.ServiceManager");
  private static final String ALIVE = "WATCHDOG=1";

  /** Answers each line with an exit code, and ends with this process. */
  private static final String RELAY =
      "trap '' HUP; while read -r state; do systemd-notify \"$state\" >&2; echo $?; done";

  private final HoldfastServer server;
  private final long intervalMillis;
  private @Nullable Process shell;
  private boolean throughShell;

  private ServiceManager(HoldfastServer server, long intervalMillis) {
    this.server = server;
    this.intervalMillis = intervalMillis;
  }

  static void ready(HoldfastServer server) throws InterruptedException {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return;
    }
    try {
      tell("READY=1");
    } catch (IOException e) {
      // The variable may be inherited, as in a container that a systemd unit started.
      LOG.warn(
          "NOTIFY_SOCKET is set, but the service manager cannot be notified: {}. If it waits"
              + " for that (Type=notify), install systemd-notify; otherwise unset the variable",
          e.getMessage());
      return;
    }
    String watchdogMicros = System.getenv("WATCHDOG_USEC");
    if (watchdogMicros != null) {
      // Three signs of life in the time that systemd waits for one.
      long millis = TimeUnit.MICROSECONDS.toMillis(Long.parseLong(watchdogMicros)) / 3;
      Thread watchdog = new Thread(new ServiceManager(server, millis)::watch, "holdfast-watchdog");
      watchdog.setDaemon(true);
      watchdog.start();
    }
  }

  private void watch() {
    try {
      shell = new ProcessBuilder("/bin/sh", "-c", RELAY).redirectError(Redirect.INHERIT).start();
    } catch (IOException e) {
      LOG.warn(
          "an update of Java will stop the notifications of systemd's watchdog: {}", e.toString());
    }
    try {
      while (true) {
        if (server.responds(intervalMillis) && !feed()) {
          feed();
        }
        Thread.sleep(intervalMillis);
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /** After a failure, the next call takes the other way. */
  private boolean feed() throws InterruptedException {
    try {
      requireSuccess(throughShell && shell != null ? relay(shell) : String.valueOf(tell(ALIVE)));
      return true;
    } catch (IOException | RuntimeException e) {
      LOG.warn("systemd's watchdog was not notified; trying again: {}", e.toString());
      throughShell = !throughShell;
      return false;
    }
  }

  private static void requireSuccess(String exitCode) throws IOException {
    if (!exitCode.equals("0")) {
      throw new IOException("systemd-notify exited with " + exitCode);
    }
  }

  private static String relay(Process shell) throws IOException {
    shell.outputWriter().append(ALIVE + "\n").flush();
    String exitCode = shell.inputReader().readLine();
    if (exitCode == null) {
      throw new IOException("the shell that runs systemd-notify has ended");
    }
    return exitCode;
  }

  private static int tell(String state) throws IOException, InterruptedException {
    return new ProcessBuilder("systemd-notify", state).inheritIO().start().waitFor();
  }
}
