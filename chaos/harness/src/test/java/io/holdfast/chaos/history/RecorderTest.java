package io.holdfast.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringWriter;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class RecorderTest {
  private final Recorder recorder = new Recorder(new StringWriter(), () -> 0);

  @Test
  void aWatchSeesEveryFaultThatWasInPlaceSinceItBegan() {
    BooleanSupplier before = recorder.watchForFaults();
    recorder.mark("cluster", "peer-start", null);
    assertThat(before.getAsBoolean()).isFalse();

    recorder.mark("nemesis", "partition-start", null);
    BooleanSupplier during = recorder.watchForFaults();
    recorder.mark("nemesis", "partition-stop", null);
    BooleanSupplier after = recorder.watchForFaults();

    assertThat(before.getAsBoolean()).isTrue();
    assertThat(during.getAsBoolean()).isTrue();
    assertThat(after.getAsBoolean()).isFalse();
  }
}
