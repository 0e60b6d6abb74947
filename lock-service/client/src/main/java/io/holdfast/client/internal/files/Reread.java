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
  /** If one read hangs, as on a network file system, the others go on with the last content. */
  private static final long OTHER_READ_MILLIS_MAX = 250;

  /** Reads the files; for one thread at a time. Messages name the file and never quote it. */
  interface Source<T> {
    List<Path> files();

    T read() throws IOException;

    /** Why no peer can accept the well-formed content that was just read, or null. */
    @Nullable String flaw(T content);
  }

  private final Source<T> source;
  private final Consumer<String> warn;
  private final boolean repeatable;
  private final @Nullable String firstFlaw;
  private final ReentrantLock reading = new ReentrantLock();
  private volatile T content;

  /** The last failure, so that it is reported once. Guarded by {@link #reading}. */
  private @Nullable String failure;

  Reread(Source<T> source, Consumer<String> warn) throws IOException {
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
      if (repeatable && reading.tryLock(OTHER_READ_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
        try {
          read();
        } finally {
          reading.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return content;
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
