package io.holdfast.chaos.hosts;

import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The active faults of a run. Each is a lease: a watchdog on its machine undoes it unless the
 * harness keeps renewing it. Thread-safe.
 */
final class Guards {
  /** For how long a fault outlasts the harness. */
  static final int LEASE_SECONDS = 15;

  private static final int RENEWALS_PER_LEASE = 5;

  private final int leaseSeconds;
  private final List<Guard> open = new CopyOnWriteArrayList<>();

  Guards(int leaseSeconds) {
    this.leaseSeconds = leaseSeconds;
  }

  /** A name for a fault's directory and firewall chain that no other run has. */
  static String newId() {
    return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
  }

  /**
   * Makes a fault. If that fails, undoes whatever part of it was made.
   *
   * @param what the fault is, for errors
   */
  Guard begin(Shell shell, String id, String what, Scripts.Fault fault)
      throws IOException, InterruptedException {
    Guard guard = new Guard(shell, id, what, fault);
    open.add(guard);
    Thread renewer = new Thread(guard::renew, "chaos-renew-" + id);
    renewer.setDaemon(true);
    renewer.start();
    try {
      guard.output = shell.run(what, Scripts.begin(id, fault, leaseSeconds));
      return guard;
    } catch (IOException e) {
      guard.abandon(e);
      throw e;
    }
  }

  /** Undoes every fault that is not known to be undone, and returns the errors. */
  List<String> endAll() throws InterruptedException {
    IOException errors = new IOException();
    try {
      for (Guard guard : open) {
        guard.abandon(errors);
      }
    } finally {
      // After an interrupt, the watchdogs undo the rest.
      open.forEach(guard -> guard.ended.countDown());
    }
    return Stream.of(errors.getSuppressed())
        .map(error -> String.valueOf(error.getMessage()))
        .toList();
  }

  /** One fault on one machine. */
  final class Guard {
    private final Shell shell;
    private final String id;
    private final String what;
    private final Scripts.Fault fault;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile String output = "";

    private Guard(Shell shell, String id, String what, Scripts.Fault fault) {
      this.shell = shell;
      this.id = id;
      this.what = what;
      this.fault = fault;
    }

    /** What making the fault printed. */
    String output() {
      return output;
    }

    boolean isUndone() {
      return !open.contains(this);
    }

    private void renew() {
      Duration interval = Duration.ofSeconds(leaseSeconds).dividedBy(RENEWALS_PER_LEASE);
      Shell impatient = shell.within(interval.multipliedBy(2));
      try {
        while (!ended.await(interval.toMillis(), TimeUnit.MILLISECONDS)) {
          try {
            impatient.run("renewing " + what, Scripts.renew(id));
          } catch (IOException lost) {
            // If the next ones fail too, end() reports that the fault was over.
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    /**
     * Undoes the fault. If that fails, its watchdog tries again.
     *
     * @return what that printed
     * @throws IOException also if the fault was undone, but had not lasted until now
     */
    String end() throws IOException, InterruptedException {
      return end("");
    }

    /** As {@link #end()}, after these lines of script in the same connection. */
    String end(String first) throws IOException, InterruptedException {
      boolean isRetry = ended.getCount() == 0;
      String printed = undo(first);
      if (!isRetry && printed.endsWith(Scripts.OVER)) {
        throw new IOException(
            ("on %s, %s ended early: a supervisor or a firewall reload undid it, or the host did"
                    + " after %d s without contact with the harness")
                .formatted(shell.where(), what, leaseSeconds));
      }
      if (!isRetry && printed.endsWith(Scripts.UNGUARDED)) {
        throw new IOException(
            ("on %s, the watchdog of %s was killed, so faults would outlast a dead harness;"
                    + " background processes must survive the end of a session")
                .formatted(shell.where(), what));
      }
      return printed;
    }

    /** Undoes the fault after an error, to which a further error is added. */
    void abandon(Exception cause) throws InterruptedException {
      try {
        undo("");
      } catch (IOException e) {
        cause.addSuppressed(e);
      }
    }

    private String undo(String first) throws IOException, InterruptedException {
      try {
        String printed = shell.run("the end of " + what, first + Scripts.end(id, fault)).strip();
        open.remove(this);
        return printed;
      } finally {
        ended.countDown();
      }
    }
  }
}
