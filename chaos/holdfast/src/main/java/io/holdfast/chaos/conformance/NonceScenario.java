package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Violation.require;

import io.holdfast.chaos.clients.Relay.Direction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Two clients with one nonce share a session, and so its locks. Consecutive nonces of one process
 * show a counter or a clock, and the first nonces of two processes show a fixed seed.
 */
final class NonceScenario {
  static final Scenario SCENARIO = Scenario.of("nonce", NonceScenario::play, "nonce");

  private static final int LENGTH_MIN = 20;

  /** Two random UUIDs differ in fewer positions less than once in 10^15 times. */
  private static final int DIFFERENCES_MIN = 12;

  private static final Pattern NONCE =
      Pattern.compile("(?:\"nonce\"\\s*:\\s*\"|(?i:idempotency-key):\\s*\"?)([^\"\\r]*)");

  private NonceScenario() {}

  private static void play(Stage stage) throws IOException, InterruptedException {
    List<String> nonces = new ArrayList<>();
    for (int process = 0; process < 2; process++) {
      stage.isolate();
      for (int client = 0; client < 2; client++) {
        String nonce = nonceOf(stage.client());
        requireRandom(nonce, nonces);
        nonces.add(nonce);
      }
    }
  }

  private static void requireRandom(String nonce, List<String> earlier) {
    require(
        nonce.length() >= LENGTH_MIN,
        "the nonce '%s' has fewer than %s characters: draw each nonce at random"
            .formatted(nonce, LENGTH_MIN));
    for (String other : earlier) {
      long differences =
          IntStream.range(0, Math.min(nonce.length(), other.length()))
              .filter(at -> nonce.charAt(at) != other.charAt(at))
              .count();
      require(
          differences >= DIFFERENCES_MIN,
          "the nonces '%s' and '%s' of two clients are alike: draw each nonce at random"
              .formatted(other, nonce));
    }
  }

  private static String nonceOf(Client client) throws InterruptedException {
    List<String> sent = new CopyOnWriteArrayList<>();
    client
        .wire()
        .apply(
            (peer, direction, text) -> {
              if (direction == Direction.TO_PEER) {
                sent.add(text);
              }
              return true;
            });
    // Whatever the result: with another client's nonce, it may be that client's.
    client.acquire(0).failure();
    Matcher nonce = NONCE.matcher(String.join("", sent));
    if (!nonce.find()) {
      throw Violation.unlessSlow("the client opened no session with a nonce");
    }
    return nonce.group(1);
  }
}
