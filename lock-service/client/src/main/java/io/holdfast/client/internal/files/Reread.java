package io.holdfast.client.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The content of files that may be replaced while the process runs. Each {@link #get} reads them
 * again, and returns the last good content if that fails. If one is not a regular file, such as a
 * pipe, they are read only once. Thread-safe.
 */
public final class Reread<T> implements Supplier<T> {
  /**
   * If one read takes this long, as on a network file system that hangs, the others go on with the
   * last content. A read that is only slow must be awaited, or they would present old credentials.
   */
  private static final long READ_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** Reads the files; for one thread at a time. Messages name the file and never quote it. */
  interface Source<T> {
    List<Path> files();

    T read() throws IOException;

    /** Why no peer can accept the well-formed content that was just read, or null. */
    @Nullable String flaw(T content);
  }

  private final Source<T> source;
  private final Consumer<String> warn;
  private final long readNanosMax;
  private final boolean repeatable;
  private final @Nullable String firstFlaw;
  private final ReentrantLock reading = new ReentrantLock();
  private volatile T content;

  /** When the running read began; null if there is none. */
  private volatile @Nullable Long beganNanos;

  /** The last failure, so that it is reported once. Guarded by {@link #reading}. */
  private @Nullable String failure;

  Reread(Source<T> source, Consumer<String> warn) throws IOException {
    this(source, warn, READ_NANOS_MAX);
  }

  Reread(Source<T> source, Consumer<String> warn, long readNanosMax) throws IOException {
    this.readNanosMax = readNanosMax;
    this.source = source;
    this.warn = warn;
    this.repeatable = source.files().stream().allMatch(Files::isRegularFile);
    this.content = source.read();
    this.firstFlaw = source.flaw(content);
    this.failure = firstFlaw;
  }

  /** Why no peer can accept the first content. The caller decides whether that is an error. */
  public Optional<String> firstFlaw() {
    return Optional.ofNullable(firstFlaw);
  }

  @Override
  public T get() {
    try {
      if (repeatable && reading.tryLock(patienceNanos(), TimeUnit.NANOSECONDS)) {
        try {
          beganNanos = System.nanoTime();
          read();
        } finally {
          beganNanos = null;
          reading.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return content;
  }

  private long patienceNanos() {
    Long began = beganNanos;
    return readNanosMax - (began == null ? 0 : System.nanoTime() - began);
  }

  private void read() {
    String problem;
    try {
      T next = source.read();
      problem = source.flaw(next);
      if (problem == null) {
        content = next;
      }
    } catch (IOException e) {
      problem = e.getMessage();
    }
    if (problem != null && !problem.equals(failure)) {
      warn.accept(problem + "; the previous content stays in use");
    }
    failure = problem;
  }
}
