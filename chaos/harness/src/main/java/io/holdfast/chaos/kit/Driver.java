package io.holdfast.chaos.kit;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns a library's {@code tryLock} and {@code unlock} into a driver for exclusive locks.
 *
 * <p>Each acquire gets a new thread, which also renews and unlocks, so locks may be reentrant or
 * bound to their thread. Any exception except {@link Unavailable} means an unknown outcome.
 */
public final class Driver {
  private Driver() {}

  /** Creates instances of the library. */
  @FunctionalInterface
  public interface Library {
    /** Called at a client's first acquire, and at the next one if it fails. */
    Locks connect(Client client) throws Exception;
  }

  /** One instance of the library. Must be thread-safe. */
  @FunctionalInterface
  public interface Locks {
    /**
     * Tries once, or with {@link Option#WAIT} for {@link Hold#waitMillis()}. Returns what unlocks
     * the lock, or null if it was not granted.
     */
    @Nullable AutoCloseable tryLock(String name, Hold hold) throws Exception;
  }

  /** Selects further kinds of call. */
  public enum Option {
    /** {@code tryLock} lets the library wait for {@link Hold#waitMillis()}. */
    WAIT,
    /** The thread may be interrupted before or inside {@code tryLock}. */
    CANCEL,
    /** One thread may hold dozens of locks, also under the promise {@code connections}. */
    MANY_LOCKS,
    /** No thread holds more than one lock. By default one may, except under that promise. */
    NO_MANY_LOCKS
  }

  /** The call had no effect and never will. */
  public static final class Unavailable extends Exception {
    private static final long serialVersionUID = 1;

    /** The cause is a message or an exception. */
    public Unavailable(Object cause) {
      super(cause.toString());
    }
  }

  /**
   * Serves standard input, and halts the JVM at its end. What the library prints to {@code
   * System.out} goes to standard error.
   *
   * @param name the driver's name in reports
   */
  public static void serve(String name, Library library) throws IOException {
    serve(name, library, new Option[0]);
  }

  /** The same with options. */
  public static void serve(String name, Library library, Option... options) throws IOException {
    if (List.of(options).containsAll(List.of(Option.MANY_LOCKS, Option.NO_MANY_LOCKS))) {
      throw new IllegalArgumentException("pass either MANY_LOCKS or NO_MANY_LOCKS, not both");
    }
    PrintStream responses = System.out;
    System.setOut(System.err);
    new Loop(name, library, List.of(options), responses).serve(System.in);
    // A library's shutdown hook may wait for servers that are gone.
    Runtime.getRuntime().halt(0);
  }
}
