package io.holdfast.checker.sweep;

import io.holdfast.checker.model.Model;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a witness with a narrow frontier of real orders. Where that gets stuck it goes back and
 * tries a wider one, each time further back and wider. It never refutes.
 */
final class WitnessSweep<S> {
  private static final int LEVEL_MAX = 7;
  private static final int CHECKPOINT_EVERY = 4;

  private final Model<S> model;
  private final Requests requests;

  /** Earlier frontiers by their number of returns; the further back, the fewer. */
  private final NavigableMap<Integer, Frontier<S>> checkpoints = new TreeMap<>();

  private Frontier<S> frontier;
  private Frontier<S> furthest;
  private @Nullable Request skipped;
  private int failures;
  private long stuckSteps;

  WitnessSweep(Model<S> model, Requests requests) {
    this.model = model;
    this.requests = requests;
    frontier = Frontier.start(model.initial());
    furthest = frontier;
    checkpoints.put(0, frontier);
  }

  boolean isComplete() {
    return furthest.returned() == requests.byReturn.size();
  }

  boolean hasGivenUp() {
    return failures > LEVEL_MAX;
  }

  /** How often it got stuck since it last came further than ever. */
  int failures() {
    return failures;
  }

  /** Its steps since it last came further than ever. */
  long stuckSteps() {
    return stuckSteps;
  }

  Effort effort() {
    return Effort.toFindWitness(failures);
  }

  Frontier<S> furthest() {
    return furthest;
  }

  /** A request whose token was in the way at the furthest point. */
  @Nullable Request skipped() {
    return skipped;
  }

  /** Passes one return or goes back; the steps that took. */
  long advance() {
    Advance<S> advance = new Advance<>(model, requests, frontier, effort());
    Frontier<S> next = advance.run();
    stuckSteps += advance.steps();
    if (next.configurations().isEmpty()) {
      if (frontier.returned() == furthest.returned()) {
        skipped = advance.skipped();
      }
      failures++;
      long target = Math.max(0, furthest.returned() - (2L << (2 * failures)));
      Map.Entry<Integer, Frontier<S>> back = checkpoints.floorEntry((int) target);
      frontier = Objects.requireNonNull(back).getValue();
    } else {
      frontier = next;
      checkpoint();
      if (next.returned() > furthest.returned()) {
        furthest = next;
        skipped = null;
        failures = 0;
        stuckSteps = 0;
      }
    }
    return advance.steps();
  }

  private void checkpoint() {
    int at = frontier.returned();
    if (at % CHECKPOINT_EVERY != 0) {
      return;
    }
    checkpoints.put(at, frontier);
    for (int distance = CHECKPOINT_EVERY; distance < at / 8; distance *= 2) {
      int old = at - 8 * distance;
      if (Integer.lowestOneBit(old) == distance) {
        checkpoints.remove(old);
      }
    }
  }
}
