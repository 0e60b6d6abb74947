package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Recorder.Failed;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  private static final Failed REFUSED = new Failed("NotInTime", 9, "");

  @Test
  void aRunWithoutAGrantNamesTheDriversException() {
    assertThat(WarmUp.withoutGrant(List.of(REFUSED, new Failed("outcome-unknown", 2, "TypeError"))))
        .contains("outcome-unknown: TypeError");
  }

  @Test
  void refusalsAlonePointToWhatTheDriverReturns() {
    assertThat(WarmUp.withoutGrant(List.of(REFUSED))).contains("what the driver returns");
  }
}
