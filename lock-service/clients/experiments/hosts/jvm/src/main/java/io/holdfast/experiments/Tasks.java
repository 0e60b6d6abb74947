package io.holdfast.experiments;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The tasks and the requests of {@code elections/contest.py}. */
final class Tasks {
  /** The answers for which tasks wait, oldest first. */
  private static final Queue<CompletableFuture<String>> ANSWERS = new ConcurrentLinkedQueue<>();

  private Tasks() {}

  /** Runs one task, which an interrupt does not end. Returns whether the work goes on. */
  static boolean run(long token) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    ANSWERS.add(answer);
    Protocol.say("task " + token);
    if (answer.join().equals("throw")) {
      throw new IllegalStateException("the task has failed");
    }
    return answer.join().equals("continue");
  }

  static void runUntilDone(long token) {
    boolean goesOn = true;
    while (goesOn) {
      goesOn = run(token);
    }
  }

  static void obey(Runnable resign, Runnable close) {
    Protocol.serve(
        Protocol.NEW_THREADS,
        Map.of(
            "finish", words -> ANSWERS.remove().complete(words.get(0)),
            "resign", words -> resign.run(),
            "close", words -> close.run()));
  }
}
