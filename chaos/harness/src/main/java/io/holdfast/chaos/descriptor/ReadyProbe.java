package io.holdfast.chaos.descriptor;

import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The probe {@code ready}, which prints its result once if a peer never passes it. Thread-safe. */
final class ReadyProbe {
  /** A peer has minutes to start, which is too long to wait for news of a wrong probe. */
  private static final Duration HINT_AFTER = Duration.ofSeconds(15);

  private static final int HINT_CHARS_MAX = 200;

  private final Path file;
  private final Probe probe;

  /** When each endpoint was first probed. */
  private final Map<String, Long> probedNanos = new ConcurrentHashMap<>();

  /** The endpoints that were ready once, or whose hint was printed. */
  private final Set<String> needNoHint = ConcurrentHashMap.newKeySet();

  ReadyProbe(Path file, Probe probe) {
    this.file = file;
    this.probe = probe;
  }

  Probe probe() {
    return probe;
  }

  boolean passes(int peer, String endpoint, int port) {
    Probe.Result result = probe.ask(peer, endpoint, port);
    long since = probedNanos.computeIfAbsent(endpoint, first -> System.nanoTime());
    if (result.passed()) {
      needNoHint.add(endpoint);
    } else if (System.nanoTime() - since > HINT_AFTER.toNanos() && needNoHint.add(endpoint)) {
      String text = result.text().substring(0, Math.min(result.text().length(), HINT_CHARS_MAX));
      System.err.printf(
          "%s: still waiting for the probe 'ready' to pass at %s; its last result: %s%n",
          file, endpoint, TextNode.valueOf(text));
    }
    return result.passed();
  }
}
