package io.holdfast.bench.worker;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Answers lines on the standard input with lines on the standard output, until the input ends. */
final class Orders {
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

  /** Carries out one line. */
  interface Handler {
    Line answer(Line order) throws Exception;
  }

  void answer(Line line) {
    answers.println(line.encode());
  }

  void failed(Exception failure) {
    failure.printStackTrace();
    answer(Line.of("failed").with("message", failure));
  }

  void serve(Handler handler) throws IOException {
    BufferedReader orders =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String text = orders.readLine(); text != null; text = orders.readLine()) {
      try {
        answer(handler.answer(Line.decode(text)));
      } catch (Exception failure) {
        failed(failure);
      }
    }
  }
}
