package io.holdfast.checker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors that are answers, and counters that a file does not explain. */
class RefusalsAndStartsTest {
  private static final String PUT = "0 :invoke :put 3\n0 :ok :put 3\n";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "NotFound",
        "20",
        "{:type :key-does-not-exist}",
        "{:type :rpc-error, :code 20, :name :key-does-not-exist}",
        "ErrNoKey",
        "{:code 20, :message \"gone\"}",
        "key-does-not-exist: no such key",
        "{:code 20, :text \"gone\"}"
      })
  void aMissingKeyIsObservedHoweverItIsSpelt(String error) {
    for (String function : List.of("get", "delete")) {
      String missing = "1 :invoke :%s nil\n1 :fail :%1$s nil\t%s\n".formatted(function, error);

      assertThat(Said.of("--model kv", missing + PUT).code()).isZero();
      assertThat(Said.of("--model kv", PUT + missing).code()).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "leader not found",
        ":timeout",
        "{:code 11}",
        "{:code 200}",
        "{:code nil, :type :timeout}",
        "{:code 11, :cause {:type :io, :code 20}}",
        "{:text \"curl ended with code 20\"}",
        "{:code 20, :message \"This operation was aborted\"}",
        "{:name \"AbortError\", :code 20}"
      })
  void anotherErrorObservesNothing(String error) {
    assertThat(Said.of("", PUT + "1 :invoke :get nil\n1 :fail :get nil\t" + error + "\n").code())
        .isZero();
  }

  @ParameterizedTest
  @CsvSource({"11, 12, 12, 2, initial value", "11, 12, 11, 1, stale read", "1, 2, 2, 0, valid"})
  void aCounterThatDoesNotStartAtZeroIsNotBlamed(
      int first, int second, int read, int code, String words) {
    Said said =
        Said.of(
            "",
            "op,output,call,return\nincr,%d,0,1\nincr,%d,2,3\nget,%d,4,5\n"
                .formatted(first, second, read));

    assertThat(said.code()).as(said.text()).isEqualTo(code);
    assertThat(said.text()).contains(words);
  }

  @Test
  void recordsOfAnAddThatReturnsItsAmountAreThoseOfACounter() {
    Said said = Said.of("", "op,input,output,call,return\nadd,1,1,0,1\nadd,1,1,2,3\n");

    assertThat(said.code()).isEqualTo(2);
    assertThat(said.text()).contains("add returns the new count");
  }
}
