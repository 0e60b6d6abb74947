package io.holdfast.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of a leader's refusals make a follower send a request again without its newer fields. */
class ForwarderTest {
  @ParameterizedTest
  @CsvSource({
    "UNKNOWN_FIELD, cron, true",
    "UNKNOWN_FIELD, waiter, true",
    "INVALID_REQUEST, at, true",
    "INVALID_REQUEST, cron, false",
    "OUTCOME_UNKNOWN, at, false"
  })
  void onlyWhatAnOlderLeaderSaysToAnUnknownFieldIsAReason(
      ErrorCode error, String field, boolean isReason) {
    Reply refusal = Reply.Failed.of(error, field, null, "refused");

    assertThat(Forwarder.mayRefuseAField(refusal)).isEqualTo(isReason);
  }
}
