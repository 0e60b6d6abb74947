package io.holdfast.chaos.mutation;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Executes one run at a time, with or without a mutant. */
interface Simulator extends AutoCloseable {
  /** A run ended without a result. */
  final class Aborted extends Exception {
    Aborted(String reason) {
      super(reason);
    }
  }

  Run.Result run(Run run, @Nullable Mutant mutant, Duration cpuMax) throws Aborted;

  /** Discards all state. A further run starts from scratch. */
  @Override
  void close();
}
