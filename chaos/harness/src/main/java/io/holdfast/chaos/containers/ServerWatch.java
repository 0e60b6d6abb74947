package io.holdfast.chaos.containers;

import io.holdfast.chaos.cluster.ClusterUnderTest.Exit;
import io.holdfast.chaos.cluster.Listeners;
import io.holdfast.chaos.hosts.StartSampler;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notices when the server in a peer's container ends. It follows the container, and the process
 * that listens on the client port if that is not process 1, as under a supervisor. There, a {@link
 * StartSampler} records each restart. Thread-safe.
 */
final class ServerWatch {
  /** Each look starts a process in the container. */
  private static final long LOOK_MILLIS = 2_000;

  /** The peer's current container. */
  interface Container {
    /** How it ended; empty while it runs or is paused. */
    Optional<String> endedHow() throws IOException;

    /**
     * Runs a script as the user with this number.
     *
     * @return its output; empty if the container has no shell
     * @throws IOException if that is not possible now, as while it is paused
     */
    Optional<String> run(String user, String script) throws IOException, InterruptedException;

    /** As {@link #run}, but does not wait for the script. */
    void launch(String user, String script) throws IOException, InterruptedException;

    String log() throws IOException;
  }

  private final int peer;
  private final List<Integer> ports;
  private final Container container;
  private final AtomicReference<Life> life = new AtomicReference<>();
  private volatile @Nullable Consumer<Exit> listener;

  /** The user of the last server that was not process 1. Only that user may inspect the next. */
  private volatile @Nullable String supervisedUser;

  ServerWatch(int peer, int port, Container container) {
    this.peer = peer;
    this.ports = List.of(port);
    this.container = container;
  }

  /** Begins with the container that runs now. */
  void follow(Consumer<Exit> exits) {
    listener = exits;
    started();
  }

  /** The harness has started the container, or found it running. */
  void started() {
    Life next = new Life();
    if (listener != null && life.compareAndSet(null, next)) {
      Thread thread = new Thread(next::run, "chaos-watch-" + peer);
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** Whether a server was not process 1, so that it can end while its container runs. */
  boolean isSupervised() {
    return supervisedUser != null;
  }

  /** The harness is about to end the container. */
  void expectEnd() throws InterruptedException {
    look();
    life.set(null);
  }

  void close() {
    listener = null;
    life.set(null);
  }

  /** Looks at the container and at the server in it. */
  void look() throws InterruptedException {
    lookAtContainer();
    Life current = life.get();
    if (current != null) {
      current.checkServer();
    }
  }

  void lookAtContainer() {
    Life current = life.get();
    if (current == null) {
      return;
    }
    long askedNanos = System.nanoTime();
    try {
      Optional<String> how = container.endedHow();
      if (how.isEmpty()) {
        current.aliveNanos = askedNanos;
      } else if (life.compareAndSet(current, null)) {
        report(current.aliveNanos, how.get());
      }
    } catch (IOException unknown) {
      // The engine did not answer, which says nothing about the container.
    }
  }

  /** The container was seen to run just now. */
  void sawRunning() {
    Life current = life.get();
    if (current != null) {
      current.aliveNanos = System.nanoTime();
    }
  }

  private void report(long aliveNanos, String how) {
    long goneNanos = System.nanoTime();
    String log;
    try {
      log = container.log();
    } catch (IOException e) {
      log = "the log was not collected: " + e.getMessage();
    }
    Consumer<Exit> exits = listener;
    if (exits != null) {
      exits.accept(new Exit(peer, aliveNanos, goneNanos, how, log));
    }
  }

  /** One run of the container. */
  private final class Life {
    private volatile long aliveNanos = System.nanoTime();
    private volatile long serverNanos;
    private final long beganNanos = System.nanoTime();

    /** The id of the sampler, until its record is read. Only the watch's thread uses it. */
    private @Nullable String sampler;

    /** The process that listens, if it is known and not process 1. */
    private final AtomicReference<String> server = new AtomicReference<>();

    private boolean isCurrent() {
      return life.get() == this;
    }

    private void run() {
      try {
        beginSampler();
        while (isCurrent() && (server.get() != null || findServer())) {
          TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
          checkServer();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private void beginSampler() throws InterruptedException {
      String user = supervisedUser;
      if (user == null) {
        return;
      }
      String id = UUID.randomUUID().toString();
      try {
        container.launch(user, StartSampler.inContainer(id));
        sampler = id;
      } catch (IOException notNow) {
        // The container has ended or is paused.
      }
    }

    /** Reports a server that has exited before the first one that listens. */
    private void readSampler(String user, String first) throws IOException, InterruptedException {
      String id = sampler;
      if (id == null) {
        return;
      }
      Optional<String> how =
          container.run(user, StartSampler.read(id, ports, first)).flatMap(StartSampler::exitIn);
      sampler = null;
      if (how.isPresent() && isCurrent()) {
        report(beganNanos, how.get());
      }
    }

    /** False if only the container can or need be followed. */
    private boolean findServer() throws InterruptedException {
      try {
        long askedNanos = System.nanoTime();
        Optional<String> sockets = container.run("0", Listeners.sockets(ports));
        if (sockets.isEmpty() || sockets.get().isBlank()) {
          return sockets.isPresent();
        }
        // In a container, not even root may inspect the processes of another user.
        String user = sockets.get().strip().split(" ", 2)[0];
        Optional<String> found =
            container.run(user, Listeners.owners(ports, "/proc/[0-9]*")).flatMap(Listeners::oldest);
        if (found.isPresent() && Listeners.pid(found.get()) != 1) {
          readSampler(user, found.get());
          serverNanos = askedNanos;
          server.set(found.get());
          supervisedUser = user;
          return true;
        }
        // If nobody owned the socket, either it is hidden or the server has just ended.
        return found.isEmpty() && !container.run("0", Listeners.sockets(ports)).equals(sockets);
      } catch (IOException notNow) {
        return true;
      }
    }

    private void checkServer() throws InterruptedException {
      String known = server.get();
      if (known == null) {
        return;
      }
      try {
        long askedNanos = System.nanoTime();
        String state = container.run("0", Listeners.state(known)).orElse("").strip();
        if (state.equals("runs")) {
          serverNanos = askedNanos;
        } else if (state.equals("gone") && isCurrent() && server.compareAndSet(known, null)) {
          report(serverNanos, "process " + Listeners.pid(known) + " in its container is gone");
        }
      } catch (IOException notNow) {
        // The next look shows it, or the container has ended.
      }
    }
  }
}
