package io.holdfast.checker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the command says beside its verdict, so that its user can take the next step. */
class AdviceTest {
  @TempDir private Path folder;

  private static String call(String function, String input, String output) {
    String event = "{:process 0, :type :%s, :f :%s, :value %s}\n";
    return event.formatted("invoke", function, input) + event.formatted("ok", function, output);
  }

  @ParameterizedTest
  @CsvSource({
    "txn, [[:w 5 1] [:w 6 1]], txn, [[:r 5 nil] [:r 6 nil]], [[:r 5 1] [:r 6 nil]], true",
    "txn, [[:w 5 1]], txn, [[:r 5 nil] [:r 6 nil]], [[:r 5 1] [:r 6 nil]], false",
    "write, 1, read, nil, nil, true",
    "write, nil, read, nil, nil, false"
  })
  void nilIsAValueInJepsensFormats(
      String update, String written, String read, String asked, String found, boolean isInvalid) {
    String history = call(update, written, written) + call(read, asked, found);

    assertThat(Said.of("--format edn", history).code()).isEqualTo(isInvalid ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {", :f :txn", ""})
  void refusalOfListAppendNamesElle(String function) {
    String history =
        call("txn", "[[:r 1 nil]]", "[[:r 1 nil]]")
            + call("txn", "[[:append 1 2] [:r 1 nil]]", "[[:append 1 2] [:r 1 [2]]]");

    Said said = Said.of("--format edn", history.replace(", :f :txn", function));

    assertThat(said.code()).isEqualTo(2);
    assertThat(said.text()).contains("list-append", "Elle");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Z", "+02:00", ""})
  void historyWithDatesIsExplainedWithThem(String offset) {
    String history =
        """
        op,value,call,return
        read,2,2024-03-02T10:00:01.9@,2024-03-02T10:00:02@
        write,1,2024-03-01T10:00:00@,2024-03-01T10:00:01@
        """;

    assertThat(Said.of("--model register", history.replace("@", offset)).text())
        .contains("2024-03-02T10:00:01.9@ to 2024-03-02T10:00:02@".replace("@", offset));
  }

  @Test
  void commandInTheReportQuotesItsFileNames() throws IOException {
    Path file = Files.writeString(folder.resolve("my run's.edn"), call("write", "1", "1"));
    Path page = folder.resolve("r.html");

    Said.run("", "--report", page.toString(), file.toString());

    assertThat(page).content().contains(" '" + folder + "/my run'\\\\''s.edn'");
  }
}
