package io.holdfast.client.internal.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Draws the input of a trace: any event that the connections of the moment allow. */
final class RandomTrace {
  private static final List<String> MEMBERS = List.of("a", "b", "c", "d", "e");

  /** A connection as the network sees it. */
  static final class Socket {
    final List<String> inFlight = new ArrayList<>();
    boolean isConnected;
    boolean isWelcomed;
  }

  final List<String> lines = new ArrayList<>();
  final TreeMap<Integer, Socket> open = new TreeMap<>();
  final SearchReplay replay;
  private final Random random;
  private final int pauseMillisMax;
  private final double refusalShare;
  int used;
  long millis;

  /** Sees each line before it takes effect on the sockets. */
  Consumer<List<String>> observer = words -> {};

  RandomTrace(long seed) {
    random = new Random(seed * 7_919);
    pauseMillisMax = oneOf(List.of(30, 300, 3_000));
    refusalShare = oneOf(List.of(0.1, 0.5, 0.95));
    lines.add(
        "client %d %d %s"
            .formatted(
                oneOf(List.of(1_000, 5_000, 10_000, 60_000)),
                oneOf(List.of(2_000, 10_000, 10_000, 60_000)),
                oneOf(List.of("a b c", "balancer", "a", "balancer b"))));
    replay = new SearchReplay(lines.get(0));
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void pass(long pauseMillis) {
    millis += pauseMillis;
    replay.passTo(millis).forEach(this::note);
  }

  void step() {
    pass(random.nextInt(1 + random.nextInt(pauseMillisMax)));
    input(random.nextInt(6) == 0 || open.isEmpty() ? ofClient() : ofConnection());
  }

  void input(String event) {
    String line = millis + " " + event;
    note(line);
    replay.apply(line).forEach(this::note);
  }

  private void note(String line) {
    lines.add(line);
    List<String> words = List.of(line.trim().split(" ", -1));
    observer.accept(words);
    switch (words.get(1)) {
      case "dial" -> open.put(number(words), new Socket());
      case "probe" -> open.get(number(words)).inFlight.add("probe");
      case "send" -> open.get(number(words)).inFlight.add(words.get(3));
      case "answer", "refuse" -> open.get(number(words)).inFlight.remove(words.get(3));
      case "connected" -> open.get(number(words)).isConnected = true;
      case "welcome" -> open.get(number(words)).isWelcomed = true;
      case "close", "closed" -> open.remove(number(words));
      case "move" -> {
        open.remove(used);
        used = number(words);
      }
      default -> {}
    }
  }

  static int number(List<String> words) {
    return Integer.parseInt(words.get(2));
  }

  private String ofClient() {
    return switch (random.nextInt(8)) {
      case 0 -> "idle";
      case 1 -> "need";
      case 2 ->
          "members " + String.join(" ", MEMBERS.subList(random.nextInt(2), oneOf(List.of(3, 5))));
      default -> "need " + (millis + random.nextInt(12_000));
    };
  }

  private String ofConnection() {
    int number =
        open.containsKey(used) && random.nextInt(3) == 0 ? used : oneOf(List.copyOf(open.keySet()));
    Socket socket = open.get(number);
    int choice = random.nextInt(40);
    if (choice < (socket.isWelcomed ? 1 : 10)) {
      return "closed " + number;
    } else if (!socket.isConnected) {
      return "connected " + number;
    } else if (choice == 10) {
      return "going-away " + number;
    } else if (!socket.isWelcomed) {
      return "welcome " + number + " p" + oneOf(MEMBERS) + leader();
    } else if (choice < 4) {
      return "leader " + number + leader();
    } else if (choice < 22 && !socket.inFlight.isEmpty()) {
      String answered = number + " " + oneOf(socket.inFlight);
      return random.nextDouble() < refusalShare
          ? "refuse " + answered + leader()
          : "answer " + answered;
    } else if (number != used) {
      return "wait";
    } else if (choice == 39) {
      return "serve " + number + " " + (1 + random.nextInt(24));
    }
    return socket.inFlight.size() > 2
        ? "wait"
        : "send " + number + (choice < 28 ? " local" : " quorum");
  }

  private String leader() {
    String address = oneOf(MEMBERS);
    return random.nextInt(4) == 0 ? "" : " p" + address + " " + address;
  }
}
