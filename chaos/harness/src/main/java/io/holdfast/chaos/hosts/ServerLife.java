package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.Listeners;
import io.holdfast.chaos.hosts.ProcessTable.Entry;
import io.holdfast.chaos.hosts.ProcessTable.Server;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides from successive process tables whether the server on a host has ended. It follows the
 * process that {@code find} printed and, if that has descendants, the one that listens on the
 * client port. Only the table counts, because {@code find} may fail. Not thread-safe.
 */
final class ServerLife {
  /**
   * A process that is gone.
   *
   * @param aliveNanos when the last look that showed it began
   */
  record Ended(long aliveNanos, String how) {}

  private @Nullable Entry main;
  private @Nullable String listener;
  private long aliveNanos;

  /** Whether a look has shown the process after the peer was ready. */
  private boolean settled;

  private boolean suspended;

  /** The process that the harness ended last. It may take its time. */
  private String dismissed = "";

  /** The harness ends the server. No process is followed until {@link #resume}. */
  void suspend() {
    dismissed = main == null ? dismissed : main.identity();
    suspended = true;
    forget();
  }

  void resume() {
    suspended = false;
  }

  private void forget() {
    main = null;
    listener = null;
    settled = false;
  }

  /**
   * Compares a look with the last one.
   *
   * @param live the identities of all processes
   * @param found what {@code find} printed, if that is a server
   * @param wasReady whether the peer has been ready since the harness last started it
   */
  Optional<Ended> compare(
      Set<String> live, Optional<Server> found, long askedNanos, boolean wasReady) {
    Optional<Ended> ended = Optional.empty();
    if (main != null && !live.contains(main.identity())) {
      if (!hasDaemonized(main, found)) {
        ended = Optional.of(new Ended(aliveNanos, "process " + main + " is gone"));
      }
      forget();
    } else if (listener != null && !live.contains(listener)) {
      String how = "process " + Listeners.pid(listener) + ", which served the client port, is gone";
      ended = Optional.of(new Ended(aliveNanos, how));
      listener = null;
    }
    if (main == null && !suspended) {
      main = found.map(Server::main).filter(it -> !it.identity().equals(dismissed)).orElse(null);
    }
    settled = main != null && wasReady;
    aliveNanos = askedNanos;
    return ended;
  }

  /** A daemon moves to a new session as it starts; a supervisor's loop stays in its own. */
  private boolean hasDaemonized(Entry former, Optional<Server> found) {
    return !settled
        && found.filter(it -> !it.main().session().equals(former.session())).isPresent();
  }

  /** Whether the server could be a descendant of the followed process, and is not known. */
  boolean needsListener(Server found) {
    return main != null && listener == null && found.processes().size() > 1;
  }

  void listens(String identity) {
    listener = identity;
  }
}
