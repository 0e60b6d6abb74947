package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Recorder;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The first phase of a run: it waits for the first grant, from which the time limit counts.
 *
 * @param giveUp stops the run with a reason
 */
record WarmUp(RunClock clock, Consumer<String> giveUp) {
  static final long MILLIS_MAX = 60_000;
  private static final long NOTICE_MILLIS = 10_000;

  /** A read may end the wait, so call {@link #stopIfNeverGranted} again at {@link #MILLIS_MAX}. */
  void await() throws InterruptedException {
    Recorder recorder = clock.recorder();
    recorder.mark("harness", "phase", "warm-up");
    BooleanSupplier isOver =
        () -> recorder.lastTrafficMillis() >= 0 || clock.nowMillis() >= MILLIS_MAX;
    clock.waitFor(
        () ->
            isOver.getAsBoolean()
                || (clock.nowMillis() >= NOTICE_MILLIS && !recorder.failures().isEmpty()));
    if (recorder.lastTrafficMillis() < 0 && recorder.usesLocks()) {
      clock.say(withoutGrant(recorder.failures()));
    }
    clock.waitFor(isOver);
    stopIfNeverGranted();
    clock.endIfStopped();
    String what = recorder.lastTrafficMillis() < 0 ? "no grant yet" : "first grant";
    clock.say(what + "; the time limit starts");
    recorder.mark("harness", "phase", "faults");
  }

  void stopIfNeverGranted() {
    Recorder recorder = clock.recorder();
    if (clock.nowMillis() >= MILLIS_MAX
        && recorder.usesLocks()
        && recorder.counts().lastGrantNanos() == 0) {
      giveUp.accept(
          "no lock was granted in %d s; %s"
              .formatted(MILLIS_MAX / 1_000, cause(recorder.failures())));
    }
  }

  /** Usually the driver is at fault, and the run would take a minute to say so. */
  static String withoutGrant(List<Recorder.Failed> failures) {
    return "no lock was granted so far; " + cause(failures);
  }

  private static String cause(List<Recorder.Failed> failures) {
    return failures.stream()
        .filter(it -> !it.message().isEmpty())
        .findFirst()
        .map(it -> "calls ended with " + it.error() + ": " + it.message())
        .orElse("no call gave a reason, so check what the driver returns for a free lock");
  }
}
