package io.holdfast.server.peer;

import java.util.List;

/**
 * Runs the steps of a shutdown. A step that fails must not leave ports, files or threads behind.
 */
public final class Cleanup {
  private Cleanup() {}

  /** Runs every step in order, then throws the first failure with the later ones suppressed. */
  public static void run(Runnable... steps) {
    run(List.of(steps));
  }

  private static void run(List<Runnable> steps) {
    for (int next = 0; next < steps.size(); next++) {
      try {
        steps.get(next).run();
      } catch (RuntimeException | Error first) {
        try {
          run(steps.subList(next + 1, steps.size()));
        } catch (RuntimeException | Error later) {
          if (!later.equals(first)) {
            first.addSuppressed(later);
          }
        }
        throw first;
      }
    }
  }
}
