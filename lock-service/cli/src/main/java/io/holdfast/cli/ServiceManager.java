package io.holdfast.cli;

import io.holdfast.server.HoldfastServer;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd that the peer serves, and from then on that its event loop still turns, so that a
 * peer that hangs is started again. Does nothing where {@code NOTIFY_SOCKET} is not set. Java
 * cannot write to that socket itself; {@code systemd-notify} can.
 */
final class ServiceManager {
  private final HoldfastServer server;
  private final long intervalMillis;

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
      LoggerFactory.getLogger(ServiceManager.class)
          .warn(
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
      while (true) {
        if (server.responds(intervalMillis)) {
          tell("WATCHDOG=1");
        }
        Thread.sleep(intervalMillis);
      }
    } catch (InterruptedException | IOException ended) {
      Thread.currentThread().interrupt(); // Without signs of life systemd restarts the peer.
    }
  }

  private static void tell(String state) throws IOException, InterruptedException {
    new ProcessBuilder("systemd-notify", state).inheritIO().start().waitFor();
  }
}
