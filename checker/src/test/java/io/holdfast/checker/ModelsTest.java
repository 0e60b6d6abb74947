package io.holdfast.checker;

import static io.holdfast.checker.history.LockValue.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.PartitionVerdict;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Cases of single models that the random histories do not reach. */
class ModelsTest {
  private final HistoryBuilder history = new HistoryBuilder();
  private long nanos;

  @ParameterizedTest
  @CsvSource({
    "reentrant-mutex,1,VALID",
    "reentrant-mutex,2,INVALID",
    "semaphore:2,1,VALID",
    "semaphore:2,2,INVALID"
  })
  void aLostSessionEndsAllThatItsOwnerHolds(String model, long owner, Conclusion expected) {
    done(1, "acquire", null, null);
    done(1, "acquire", null, null);
    done(-1, "expire", LockValue.holder(NONE, owner), null);
    done(2, "acquire", null, null);
    done(2, "acquire", null, null);
    assertThat(judge(model).conclusion()).isEqualTo(expected);
  }

  @Test
  void anExpiryThatNamesOnlyATokenIsRefusedByALockWithoutTokens() {
    done(-1, "expire", LockValue.token(8), null);
    assertThatThrownBy(() -> judge("owner-mutex"))
        .isInstanceOf(HistoryException.class)
        .hasMessageContaining("\"owner\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mutex", "owner-mutex", "fenced-lock", "rw-lock", "semaphore:2"})
  void aLockKeepsTheRefusalsOfOperationsThatAWrappingModelAdds(String model) {
    Operation refused = new Operation(0, 1, "validate", "", null, null, Outcome.FAIL, 0, 1, 0, 1);

    assertThat(Models.named(model).isRelevant(refused)).isTrue();
    assertThat(Models.named(model).isReadOnly(refused)).isTrue();
  }

  @Test
  void aNullInTheReadOfASetWasNeverAdded() {
    done(1, "add", 1L, null);
    done(1, "read", null, Arrays.asList(1L, null));
    assertThat(judge("set").evidence())
        .isInstanceOfSatisfying(
            Counterexample.class, why -> assertThat(why.summary()).contains("it read null"));
  }

  @Test
  void aTransactionWithAnUnknownAccessIsRefused() {
    done(1, "txn", List.of(List.of("append", "x", 1L)), null);
    assertThatThrownBy(() -> judge("multi-register"))
        .isInstanceOf(HistoryException.class)
        .hasMessageContaining("append");
  }

  @Test
  void optionsWithoutAnExplanationLimitHaveTheDefault() {
    CheckOptions options =
        new CheckOptions(
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            1 << 20,
            1,
            true,
            true,
            CheckOptions.Progress.NONE);
    assertThat(options.explanationLimit()).isEqualTo(CheckOptions.defaults().explanationLimit());
  }

  private PartitionVerdict judge(String model) {
    return new LinearizabilityChecker(CheckOptions.defaults())
        .check(Models.named(model), history.build())
        .partitions()
        .get(0);
  }

  private void done(long process, String f, @Nullable Object input, @Nullable Object output) {
    history.invoke(process, f, "", input, nanos++);
    history.ok(process, output, nanos++);
  }
}
