package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.Listeners;
import io.holdfast.chaos.hosts.ProcessTable.Entry;
import io.holdfast.chaos.hosts.ProcessTable.Server;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides from successive process tables whether the server on a host has ended. It follows the
 * process that {@code find} printed and, if that has descendants, the one that listens on the
 * client port, or has the command line of the last one that did. Only the table counts, because
 * {@code find} may fail. Not thread-safe.
 */
final class ServerLife {
  /**
   * A process that is gone.
   *
   * @param aliveNanos when the last look that showed it began
   * @param mayHaveDaemonized true at most once for each start
   */
  record Ended(long aliveNanos, String how, boolean mayHaveDaemonized) {}

  private @Nullable Entry main;
  private long aliveNanos;

  /** The process that {@link #listens}, or is about to. */
  private @Nullable String inner;

  private boolean listens;

  /** Stands for the command line of the last descendant that listened. */
  private @Nullable String command;

  private boolean mayDaemonize = true;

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
    mayDaemonize = true;
  }

  private void forget() {
    main = null;
    inner = null;
    listens = false;
    settled = false;
  }

  /**
   * Compares a look with the last one.
   *
   * @param live all processes
   * @param found what {@code find} printed, if that is a server
   * @param wasReady whether the peer has been ready since the harness last started it
   */
  Optional<Ended> compare(
      List<Entry> live, Optional<Server> found, long askedNanos, boolean wasReady) {
    List<String> identities = live.stream().map(Entry::identity).toList();
    Optional<Ended> ended = Optional.empty();
    if (main != null && !identities.contains(main.identity())) {
      boolean excused =
          mayDaemonize
              && !settled
              && found.isPresent()
              && isDetached(found.get().main(), main, live);
      mayDaemonize &= !excused;
      ended = Optional.of(new Ended(aliveNanos, "process " + main + " is gone", excused));
      forget();
    } else if (inner != null && !identities.contains(inner)) {
      String role = listens ? "served the client port" : "had the server's command line";
      String how = "process " + Listeners.pid(inner) + ", which " + role + ", is gone";
      ended = Optional.of(new Ended(aliveNanos, how, false));
      inner = null;
      listens = false;
    }
    if (main == null && !suspended) {
      main = found.map(Server::main).filter(it -> !it.identity().equals(dismissed)).orElse(null);
    }
    settled = main != null && wasReady;
    aliveNanos = askedNanos;
    return ended;
  }

  /**
   * A daemon leaves its session, or is adopted from outside it. A supervisor that starts each
   * server in a new session, as systemd does, looks the same.
   */
  static boolean isDetached(Entry next, Entry former, List<Entry> live) {
    return !next.session().equals(former.session())
        || live.stream()
            .noneMatch(it -> it.pid() == next.parent() && it.session().equals(next.session()));
  }

  /** Whether the server could be a descendant of the followed process, and is not known. */
  boolean needsListener(Server found) {
    return main != null && !listens && found.processes().size() > 1;
  }

  /** Reads the output of {@link Scripts#identify} for the followed process and its descendants. */
  void identify(String output) {
    Map<String, String> commands = new HashMap<>(Listeners.checksums(output));
    if (main != null) {
      commands.remove(main.identity());
    }
    Optional<String> listener = Listeners.oldest(output);
    if (listener.isPresent()) {
      inner = listener.get();
      listens = true;
      command = commands.get(inner);
    } else if (inner == null) {
      commands.values().removeIf(it -> !it.equals(command));
      inner = Listeners.oldest(commands.keySet().stream()).orElse(null);
    }
  }
}
