package io.holdfast.checker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.truth.Recording;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each history is sequential, with operations written as "client function input output". */
class InferredResultsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          counter | 0 add 5 1; 0 add 5 2; 0 add 5 3; 1 read null 15 | 0 | valid
          counter | 0 add 5 1; 0 increment null 2; 0 add 5 3; 0 increment null 4 | 0 | valid
          counter | 0 add 5 1; 0 add 5 2; 1 read null 5 | 1 | invalid
          counter | 0 increment null 1; 0 increment null 3; 0 increment null 5 | 0 | valid
          counter --result increment=value | 0 increment null 1; 0 increment null 3; 0 increment null 5 | 1 | invalid
          counter | 0 add 5 5; 0 add 5 10; 1 read null 10 | 0 | valid
          counter | 0 add 5 0; 0 add 5 5; 1 read null 10 | 0 | valid
          counter --result add=value | 0 add 5 5; 0 add 5 5 | 1 | invalid
          register:0 | 0 write 2 0; 0 write 3 1; 0 write 1 2; 1 read null 1 | 2 | ambiguous
          register:0 | 0 write 2 0; 0 write 1 1; 0 write 3 2; 1 read null 1 | 1 | invalid
          register:0 | 0 write 2 0; 0 write 1 2; 0 write 3 1; 1 read null 3 | 0 | valid
          cas-register:1 | 0 cas [1,2] 1; 0 cas [2,3] 2; 0 cas [3,1] 3; 1 read null 1 | 0 | valid
          cas-register:1 | 0 cas [1,3] 1; 0 cas [3,2] 2; 0 cas [2,4] 3; 1 read null 4 | 0 | valid
          counter | 0 add 1 null; 0 increment null 1; 0 increment null 2 | 2 | ambiguous
          counter | 0 increment null 1; 0 decrement null 0; 0 increment null 1; 0 increment null 2 | 0 | valid
          register | 0 write 5 0; 0 write 6 0; 1 read null 6 | 0 | valid
          register | 0 write 5 0; 1 read null null | 1 | ambiguous
          """)
  void everyMeaningThatFitsTheNumbersOfAnUpdateIsChecked(
      String model, String operations, int code, String verdict) {
    assertVerdict(check(model, operations), code, verdict);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          counter | 0 incr null 1; 1 incr null 2; 0 incr null 2 | 1 | invalid
          counter | 0 incr null 1; 1 incr null 3; 0 incr null 2 | 1 | invalid
          counter | 0 incr null 0; 1 incr null 1; 0 incr null 1; 1 incr null 2 | 1 | invalid
          counter | 0 incr null 1; 1 incr null 2; 0 incr null 4 | 2 | ambiguous
          counter | 0 incr null 1; 0 incr null 2; 0 incr null 2; 0 incr null 2; 0 incr null 2 | 2 | ambiguous
          set | 0 add "a" 1; 1 add "a" 1; 0 add "a" 0 | 1 | invalid
          cas-register | 0 write 5 1; 0 cas [3,4] 0; 1 cas [2,4] 0; 0 read null 5 | 0 | valid
          queue | 0 enqueue true true; 0 enqueue false false; 1 dequeue null true; 1 dequeue null null | 2 | ambiguous
          queue | 0 enqueue true true; 0 enqueue false false; 1 dequeue null true; 1 dequeue null false | 0 | valid
          """)
  void resultsThatOnlyOneMeaningFitsGetItsVerdict(
      String model, String operations, int code, String verdict) {
    assertVerdict(check(model, operations), code, verdict);
  }

  @Test
  void manyNumbersThatRiseWhateverTheAmountsAreRevisionsIfAReadChecksTheCounter() {
    String updates =
        IntStream.rangeClosed(1, 30)
            .mapToObj(revision -> "0 add " + (2 - revision % 2) + " " + revision)
            .collect(Collectors.joining("; "));
    Said said = check("counter", updates + "; 1 read null 45");

    assertVerdict(said, 0, "valid");
    assertThat(said.text()).contains("30 results were not checked");
    assertVerdict(check("counter", updates + "; 1 read null 44"), 1, "invalid");
    assertVerdict(check("counter", updates), 2, "ambiguous");
  }

  @Test
  void revisionsThatStayNearTheCountAreNoCounts() {
    for (long seed : new long[] {108, 178, 278, 368}) {
      Recording recording = Recording.ofLongRun("counter", seed);

      assertThat(recording.toString()).contains("REVISIONS");
      assertVerdict(Said.of("--model counter", Recording.text(recording.events())), 0, "valid");
    }
  }

  @Test
  void aFewWrongCountsThatStillRiseAreNoRevisions() {
    String updates =
        IntStream.rangeClosed(1, 30)
            .mapToObj(i -> "0 add 2 " + (2 * i + (i % 8 == 0 ? 1 : 0)))
            .collect(Collectors.joining("; "));

    assertVerdict(check("counter", updates + "; 1 read null 60"), 2, "ambiguous");
  }

  @Test
  void aCasThatHappensToFindOnlyZerosAndOnesMayStillReturnWhatItFound() {
    String round = "; 0 cas [0,1] 0; 0 cas [1,0] 1";
    String operations = "0 write 2 null; 0 write 0 null" + round.repeat(3) + "; 1 read null 0";

    assertVerdict(check("cas-register", operations), 2, "ambiguous");
  }

  @Test
  void aReadBeforeUpdatesThatSkipSomeCountsDoesNotMakeThemRevisions() {
    String updates =
        IntStream.range(0, 30)
            .mapToObj(i -> "0 increment null " + (i + i / 2 + 1))
            .collect(Collectors.joining("; "));

    assertVerdict(check("counter", "1 read null 0; " + updates), 2, "ambiguous");
    assertVerdict(check("counter", updates + "; 1 read null 44"), 1, "invalid");
  }

  @Test
  void zerosAndOnesOfACasAreStatusesIfTheRegisterOftenHeldOtherValues() {
    String round = "; 0 write 2 null; 0 cas [2,3] 1; 1 read null 3; 1 cas [2,4] 0";
    String operations = "0 write 0 null; 0 write 1 null" + round.repeat(3);

    assertVerdict(check("cas-register", operations), 0, "valid");
    assertVerdict(check("cas-register", operations + "; 0 cas [2,4] 1"), 1, "invalid");
  }

  @Test
  void manyBooleansOfACasAreStatuses() {
    String round = "; 0 cas [false,true] true; 1 cas [false,true] false; 0 write false null";
    String operations = "0 write true null; 0 write false null" + round.repeat(3);
    assertVerdict(check("cas-register", operations), 0, "valid");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          rw-lock | 0 acquire null {"token":1}; 1 tryAcquire null 0 | 0 | valid
          semaphore:2 | 0 acquire null 1; 1 acquire null 0; 2 acquire null 0 | 1 | ambiguous
          semaphore:2 | 0 tryAcquire null 1; 0 tryAcquire null 0; 0 tryAcquire null 0 | 1 | ambiguous
          semaphore | 0 acquire {"limit":2} 1; 1 acquire {"limit":2} 0; 2 acquire {"limit":2} 0 | 1 | ambiguous
          semaphore:4 | 0 acquire 3 1; 1 acquire 1 0; 2 acquire 1 0 | 1 | ambiguous
          semaphore:2 | 0 acquire null 1; 1 acquire null 0 | 0 | valid
          semaphore:2 | 0 tryAcquire null 1; 1 tryAcquire null 1; 2 tryAcquire null 0 | 1 | ambiguous
          semaphore:2 --result tryAcquire=status | 0 tryAcquire null 1; 1 tryAcquire null 1; 2 tryAcquire null 0 | 0 | valid
          semaphore:3 | 0 acquire null 1; 1 acquire null 0; 2 acquire null 1; 3 acquire null 1 | 0 | valid
          mutex | 0 acquire null 0; 1 acquire null 1 | 1 | ambiguous
          mutex | 0 acquire null 0; 0 release null 0; 1 acquire null 0 | 0 | valid
          mutex | 0 tryAcquire null 1; 1 tryAcquire null 0; 0 release null 1 | 0 | valid
          """)
  void zeroIsARefusalOnlyIfTheHistoryShowsIt(
      String model, String operations, int code, String verdict) {
    assertVerdict(check(model, operations), code, verdict);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          owner-mutex | 0 acquire null {"owner":7} | true
          owner-mutex | 7 acquire null {"owner":7} | false
          fenced-lock | 0 acquire null {"token":1,"owner":7} | true
          fenced-lock | 0 acquire null {"token":1} | false
          rw-lock | 0 acquire {"mode":"shared"} {"token":1,"mode":"exclusive"} | true
          semaphore:2 | 0 acquire null {"permits":3} | true
          semaphore:2 | 0 acquire 2 {"permits":2} | false
          semaphore:2 | 0 acquire null null; 0 release null {"permits":2} | true
          """)
  void aResultThatDescribesAnotherHoldIsNamed(String model, String operations, boolean named) {
    Said said = check(model, operations);
    assertVerdict(said, 0, "valid");
    assertThat(said.text().contains("result was not checked")).as(said.text()).isEqualTo(named);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mutex | 0 acquire 0 0; 3 acquire 3 3 | 1
          owner-mutex | 0 acquire 0 0; 1 acquire 1 1 | 1
          owner-mutex | 0 acquire 0 0; 1 acquire 0 0 | 1
          owner-mutex | 0 acquire "0" "0"; 1 acquire "1" "1" | 1
          owner-mutex | 0 tryAcquire 0 0; 0 release 0 0; 1 tryAcquire 1 1; 1 release 1 1 | 0
          owner-mutex | 0 tryAcquire 0 0; 1 tryAcquire 1 false; 0 release 0 0; 1 tryAcquire 1 1 | 0
          owner-mutex | 1 tryAcquire 1 1; 0 tryAcquire 0 false; 0 tryAcquire 0 0 | 1
          owner-mutex | 0 acquire 0 0; 0 release 0 null; 1 acquire 1 null; 2 acquire 2 2 | 1
          owner-mutex | 0 acquire null 1; 0 release 0 0; 2 acquire null 1; 2 release 2 2 | 0
          reentrant-mutex | 0 acquire 0 0; 0 acquire 0 0; 0 release 0 0; 1 acquire 1 1 | 1
          owner-mutex --strict-results | 0 acquire 0 0; 3 acquire 3 3 | 1
          owner-mutex --strict-results | 0 tryAcquire 0 0; 0 release 0 0; 1 tryAcquire 1 1 | 0
          rw-lock | 0 acquire 0 0; 1 acquire 1 1 | 1
          register | 0 write 1 1; 0 write 0 0; 1 read null 0 | 0
          register | 0 write 1 1; 0 write 0 0; 1 read null 1 | 1
          cas-register | 0 write 1 1; 0 write 0 0; 0 cas [1,2] false; 1 read null 0 | 0
          cas-register | 0 write 1 1; 0 write 0 0; 0 cas [1,2] true | 1
          register | 0 write 1 null; 0 write 0 0; 1 read null 1 | 1
          kv | 0 put 1 1; 0 put 0 0; 1 get null 1 | 1
          queue | 0 enqueue 0 0; 0 enqueue 1 "ok"; 1 dequeue null 0 | 0
          queue | 0 enqueue 0 0; 0 enqueue 1 "ok"; 1 dequeue null 1 | 1
          set | 0 add 0 0; 0 add 1 1; 1 read null [1] | 1
          set | 0 add 0 0; 0 add 1 null; 1 read null [0,1] | 0
          set | 0 add 0 0; 0 add 0 false; 0 add 1 true; 1 read null [0,1] | 0
          set | 0 add 0 0; 0 add 1 false | 1
          counter | 0 add 0 0; 0 add 1 1; 0 add 0 0; 0 add 1 1; 1 read null 2 | 0
          """)
  void numbersThatAllRepeatTheirRequestsAreEchoes(String model, String operations, int code) {
    assertVerdict(check(model, operations), code, code == 0 ? "valid" : "invalid");
  }

  @Test
  void anEchoedZeroIsNoRefusalOfALockWithTokens() {
    Said said = check("fenced-lock", "0 acquire 0 0; 3 acquire 3 3");
    assertThat(said.code()).as(said.text()).isEqualTo(2);
    assertThat(said.text()).contains("token");
    assertVerdict(
        check("fenced-lock", "0 acquire 2 2; 0 release 2 2; 1 acquire 1 1"), 1, "invalid");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          owner-mutex | 1 tryAcquire 0 1; 2 tryAcquire 0 0; 1 release null 1
          owner-mutex | 1 acquire null 1; 2 tryAcquire 0 0; 1 release null 1
          owner-mutex | 1 tryAcquire 1 1; 2 tryAcquire 2 0; 1 release 1 1
          owner-mutex --result acquire=status | 1 acquire 1 1; 0 acquire 0 0
          """)
  void aZeroAmongOtherResultsStaysARefusal(String model, String operations) {
    assertVerdict(check(model, operations), 0, "valid");
  }

  private static void assertVerdict(Said said, int code, String verdict) {
    assertThat(said.text()).startsWith(verdict);
    assertThat(said.code()).as(said.text()).isEqualTo(code);
    if (verdict.equals("ambiguous")) {
      assertThat(said.text().lines().findFirst().orElseThrow()).contains("--result");
    }
  }

  private static Said check(String model, String operations) {
    StringBuilder events = new StringBuilder();
    String event = "{\"process\":%s,\"type\":\"%s\",\"f\":\"%s\",\"value\":%s}\n";
    for (String operation : operations.split("; ", -1)) {
      String[] words = operation.split(" ", -1);
      events.append(event.formatted(words[0], "invoke", words[1], words[2]));
      events.append(event.formatted(words[0], "ok", words[1], words[3]));
    }
    return Said.of("--format jsonl --model " + model, events.toString());
  }
}
