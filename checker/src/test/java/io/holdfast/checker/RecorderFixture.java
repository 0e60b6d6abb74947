package io.holdfast.checker;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.checker.model.Model;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A recorder whose reports stay out of the build. */
abstract class RecorderFixture {
  final Recorder recorder = new Recorder();

  @BeforeEach
  void keepReportsOutOfTheBuild(@TempDir Path folder) {
    recorder.reportsIn(folder);
  }

  /** Two calls that overlap on any machine. */
  static void twice(Recorder recorder, String function, Callable<?> call) {
    CyclicBarrier both = new CyclicBarrier(2);
    recorder.repeat(
        2,
        1,
        (thread, round) ->
            recorder.call(
                function,
                () -> {
                  both.await(1, TimeUnit.MINUTES);
                  return call.call();
                }));
  }

  Throwable failure(Model<?> model) {
    return catchThrowable(() -> recorder.assertLinearizable(model));
  }
}
