package io.holdfast.experiments;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

/** The protocol of a host, which {@code rig/host.py} describes. */
final class Protocol {
  static final Executor NEW_THREADS = task -> new Thread(task).start();

  private static final PrintStream EVENTS = System.out;

  /** Handles the words of a request. An exception is an unexpected failure. */
  interface Verb {
    void handle(List<String> words) throws Exception;
  }

  private Protocol() {}

  /** Sends what libraries print to standard error. */
  static void reserveOutput() {
    System.setOut(System.err);
  }

  static void say(String event) {
    EVENTS.println(event);
  }

  /** Exits at the end of the input. */
  static void serve(Executor threads, Map<String, Verb> verbs) {
    say("ready");
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .forEach(line -> threads.execute(() -> handle(verbs, List.of(line.split(" ", -1)))));
    System.exit(0);
  }

  private static void handle(Map<String, Verb> verbs, List<String> request) {
    List<String> words = request.subList(1, request.size());
    try {
      Objects.requireNonNull(verbs.get(request.get(0)), "there is no such request").handle(words);
    } catch (Exception failure) {
      say("error " + String.join(" ", words) + " " + failure);
    }
  }
}
