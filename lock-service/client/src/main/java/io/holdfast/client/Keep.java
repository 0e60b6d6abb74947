package io.holdfast.client;

import io.holdfast.api.Limits;
import java.time.Duration;

/**
 * For how long locks stay taken after the work that ran under them.
 *
 * @param afterFailure whether that also applies to work that failed
 */
record Keep(Duration time, boolean afterFailure) {
  static final Keep NONE = new Keep(Duration.ZERO, false);

  Keep lasting(Duration other) {
    long millis = Durations.millis("keepFor", other, 0, Limits.KEEP_MILLIS_MAX);
    return new Keep(Duration.ofMillis(millis), afterFailure);
  }

  Keep alsoAfterFailure() {
    return new Keep(time, true);
  }

  Duration after(boolean succeeded) {
    return succeeded || afterFailure ? time : Duration.ZERO;
  }

  /** For the ways to acquire that do not see how the work ends. */
  void requireNone() {
    if (!time.isZero()) {
      throw new IllegalStateException(
          "keepFor needs the outcome of the work, so use run, call, callAsync or runIfFree. If you"
              + " acquire the lease yourself, remove keepFor(...) and call lease.release(keepFor)");
    }
  }
}
