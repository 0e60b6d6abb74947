package io.holdfast.bench.worker;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A lock service with its members on this machine, and clients of it. Closing it ends every process
 * and connection it started.
 */
public interface LockSystem extends AutoCloseable {
  /** Members of every system, unless another number is asked for. */
  int MEMBERS = 3;

  /** Most connections or sessions that the clients of a system share, spread over its members. */
  int CONNECTIONS_MAX = 8;

  /** Makes a system; has a public constructor without parameters. */
  interface Factory {
    /**
     * Starts the members and waits until they serve.
     *
     * @param directory for data, configuration and logs; on the disk that is measured
     */
    LockSystem start(Path directory, Setup setup) throws Exception;
  }

  /** What runs, with its version. */
  String version() throws Exception;

  /** The members' processes that live now, in the order of the members. */
  List<Long> memberPids();

  /**
   * Opens the clients of one slice of load.
   *
   * @param count number of clients
   */
  Clients open(int count) throws Exception;

  /** The clients of one slice. Thread-safe. */
  interface Clients extends AutoCloseable {
    /**
     * @param number from 0 to the count that was opened, exclusive
     */
    LockClient client(int number, String lock) throws Exception;

    /** As {@link #client}, but a released lock stays with the client until another one asks. */
    default LockClient cachedClient(int number, String lock) throws Exception {
      throw new UnsupportedOperationException("no cached locks");
    }

    @Override
    void close() throws IOException;
  }

  /**
   * Which member leads.
   *
   * @return from 0
   * @throws UnsupportedOperationException if the system has no fail-over of its own
   */
  default int leader() throws Exception {
    throw new UnsupportedOperationException("no fail-over of its own");
  }

  /** Ends a member at once (SIGKILL). */
  default void kill(int member) throws Exception {
    throw new UnsupportedOperationException("no fail-over of its own");
  }

  /** Stops a member gracefully (SIGTERM), and waits until it has ended. */
  default void stop(int member) throws Exception {
    throw new UnsupportedOperationException("no fail-over of its own");
  }

  /** Starts a member that has ended, and waits until it serves and another one may stop. */
  default void restart(int member) throws Exception {
    throw new UnsupportedOperationException("no fail-over of its own");
  }

  /** For clients in other processes. */
  default Access access() throws Exception {
    throw new UnsupportedOperationException("this system has no clients in other processes");
  }

  /** The work under a lock. */
  interface Job {
    void run() throws InterruptedException;
  }

  /**
   * Does what a short-lived process does: makes a client with its library's default settings,
   * acquires the lock, runs the job, releases, and closes the client. Thread-safe.
   *
   * @throws Exception if a step fails, or if the lock was lost during the job
   */
  default void runOnNewClient(String lock, Duration wait, Job job) throws Exception {
    throw new UnsupportedOperationException("this system does not support the burst part");
  }

  /** The cluster's term or epoch, which rises with each election. Waits for a leader. */
  default long term() throws Exception {
    throw new UnsupportedOperationException("this system does not support the burst part");
  }

  /** What delays the messages between members. */
  default DelayProxy proxy() {
    throw new UnsupportedOperationException("no delay between members");
  }

  @Override
  void close() throws IOException;
}
