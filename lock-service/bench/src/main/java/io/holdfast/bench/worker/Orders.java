package io.holdfast.bench.worker;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The pipe between the comparison and a worker, and the worker's end of it. */
public final class Orders {
  private static final Duration END_TIMEOUT = Duration.ofSeconds(5);

  private final PrintStream answers = System.out;

  /**
   * Takes the standard output for answers alone: what a library prints goes to standard error. It
   * also makes sure that every process that this one started ends with it.
   */
  Orders() {
    System.setOut(System.err);
    Runtime.getRuntime().addShutdownHook(new Thread(Orders::endDescendants));
  }

  private static void endDescendants() {
    end(ProcessHandle.current(), END_TIMEOUT);
  }

  /** Asks first, because a PostgreSQL server that is killed leaves its shared memory behind. */
  static void end(ProcessHandle parent, Duration timeout) {
    List<ProcessHandle> descendants = parent.descendants().toList();
    List<ProcessHandle> children = parent.children().toList();
    children.forEach(ProcessHandle::destroy);
    CompletableFuture.allOf(
            children.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    // The first list has those whose parent has ended meanwhile.
    Stream.concat(descendants.stream(), parent.descendants())
        .forEach(ProcessHandle::destroyForcibly);
  }

  /** Sends an order or an answer. */
  public static void write(OutputStream pipe, Object message) throws IOException {
    // The whole message or nothing: one that cannot be serialized must not leave a part behind.
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream objects = new ObjectOutputStream(bytes)) {
      objects.writeObject(message);
    }
    bytes.writeTo(pipe);
    pipe.flush();
  }

  /** Waits for the next message. Empty once the other end has closed the pipe. */
  public static Optional<Object> read(InputStream pipe) throws IOException {
    try {
      return Optional.of(new ObjectInputStream(pipe).readObject());
    } catch (EOFException closed) {
      return Optional.empty();
    } catch (ClassNotFoundException e) {
      throw new IOException("the class of a message is missing: " + e.getMessage(), e);
    }
  }

  void answer(Object answer) throws IOException {
    write(answers, answer);
  }

  void failed(Exception failure) throws IOException {
    failure.printStackTrace();
    answer(new Order.Failure(failure.toString()));
  }

  /** Answers the orders on the standard input, until that ends. */
  void serve(Worker worker) throws IOException {
    for (Optional<Object> order = read(System.in); order.isPresent(); order = read(System.in)) {
      try {
        answer(((Order<?>) order.get()).carryOut(worker));
      } catch (Exception failure) {
        failed(failure);
      }
    }
  }
}
