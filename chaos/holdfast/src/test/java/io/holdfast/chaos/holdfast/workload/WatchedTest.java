package io.holdfast.chaos.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.Format;
import io.holdfast.checker.input.HistoryReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchedTest {
  @TempDir Path folder;
  private final AtomicLong clock = new AtomicLong();

  @Test
  void grantThatAWatcherIsNeverToldOfIsAViolation() throws Exception {
    History history =
        history(
            recorder -> {
              told(recorder, 1, 3, "granted");
              recorder.invoke(1, "acquire", "lock-0", null).ok(Value.token(4));
              told(recorder, 9, 5, "granted");
            });

    assertThat(Watched.findings(history))
        .map(Finding::text)
        .singleElement()
        .asString()
        .contains("missed the grant of lock-0 with token 4 at ");
  }

  @Test
  void watcherThatIsToldTwiceOfAGrantIsAViolation() throws Exception {
    History history =
        history(
            recorder -> {
              told(recorder, 1, 3, "granted");
              told(recorder, 1, 3, "granted");
            });

    assertThat(Watched.findings(history)).map(Finding::text).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"heal, 1", "final reads, 2"})
  void lastGrantIsDueOnlyIfTheWatcherHadTimeToCatchUp(String lastPhase, int missed)
      throws Exception {
    History history =
        history(
            recorder -> {
              told(recorder, 1, 3, "granted");
              recorder.invoke(1, "acquire", "lock-0", null).ok(Value.token(4));
              told(recorder, 9, 5, "granted");
              recorder.mark("harness", "phase", lastPhase);
              recorder.invoke(1, "acquire", "lock-0", null).ok(Value.token(6));
            });

    assertThat(Watched.findings(history)).hasSize(missed);
  }

  private static void told(Recorder recorder, long index, long token, String change) {
    recorder
        .invoke(0, "event", "seen-0", null)
        .ok(Map.of("at", index, "change", change, "lock", "lock-0", "granted", token));
  }

  private History history(Consumer<Recorder> script) throws Exception {
    StringWriter text = new StringWriter();
    script.accept(new Recorder(text, clock::incrementAndGet));
    Path file = folder.resolve("history.jsonl");
    Files.writeString(file, text.toString());
    return HistoryReader.read(file, Optional.of(Format.JSON_LINES)).history();
  }
}
