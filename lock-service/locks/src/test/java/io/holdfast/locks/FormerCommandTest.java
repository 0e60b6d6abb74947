package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormerCommandTest {
  /**
   * The Java client finds a forgotten grant by this name; its ForgottenGrantTest has these cases.
   */
  @ParameterizedTest
  @CsvSource({"6, '', 6", "48, '', 48", "60, '', 48", "47, \uD83D\uDD12, 47"})
  void ownerIsCutAndGetsTheRequestId(int letters, String end, int kept) {
    Command.Acquire acquire =
        new Command.Acquire(
            Request.of(1, 7),
            LockName.of("x"),
            "a".repeat(letters) + end,
            AcquireMode.exclusive(),
            Command.NO_WAIT);

    assertThat(acquire.former().owner()).isEqualTo("a".repeat(kept) + " #7");
  }
}
