package io.holdfast.chaos.kit;

import java.io.IOException;
import java.io.PrintStream;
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
    /** Tries once. Returns what unlocks the lock, or null if it is held. */
    @Nullable AutoCloseable tryLock(String name, Hold hold) throws Exception;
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
   * Serves standard input, and halts the JVM at its end. What the library prints goes to standard
   * error.
   *
   * @param name the driver's name in reports
   */
  public static void serve(String name, Library library) throws IOException {
    PrintStream responses = System.out;
    System.setOut(System.err);
    new Loop(name, library, responses).serve(System.in);
    // A library's shutdown hook may wait for servers that are gone.
    Runtime.getRuntime().halt(0);
  }
}
