package io.holdfast.checker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes generated runs of a lock with leases in each combination of units. */
class LeaseUnitsTest {
  private static final int SEEDS = Integer.getInteger("holdfast.leases.seeds", 25);

  private final Map<String, Integer> counts = new TreeMap<>();

  @Test
  void statedUnitsGiveTheTrueVerdictAndEveryOtherVerdictMentionsUnits() {
    for (int seed = 0; seed < SEEDS; seed++) {
      LeaseRun run = new LeaseRun(seed);
      for (boolean tokens : List.of(true, false)) {
        int truth = run.isLinearizable(tokens) ? 0 : 1;
        for (String ttl : List.of("ns", "us", "ms", "s", "text")) {
          for (String time : LeaseRun.UNITS.keySet()) {
            String history = run.written(tokens, ttl, time);
            String model = seed % 2 == 0 ? "--verdict-only" : "--model leased-lock";
            String units =
                " --time-unit " + time + (ttl.equals("text") ? "" : " --ttl-unit " + ttl);
            String what = "seed " + seed + units + "\n" + history + "\n";
            Said stated = Said.of(model + units, history);
            assertThat(stated.code()).as(what + stated.text()).isEqualTo(truth);

            Said unstated = Said.of(model, history);
            if (ttl.equals("ms") && time.equals("ns")) {
              assertThat(unstated.code()).as(what + unstated.text()).isEqualTo(truth);
            } else if (unstated.code() != truth) {
              assertThat(unstated.text()).as(what).contains("--time-unit");
            }
            if (!tokens && truth == 1) {
              assertThat(unstated.code()).as(what + unstated.text()).isNotZero();
            }
            counts.merge(
                (truth == 0 ? "correct" : "broken") + " exits " + unstated.code(), 1, Integer::sum);
          }
        }
      }
    }
    System.out.println("Without stated units: " + counts);
    assertThat(counts).containsKeys("correct exits 0", "broken exits 1", "broken exits 2");
  }

  @ParameterizedTest
  @CsvSource({
    "30,false,50,'',0,true",
    "30,true,50,'',0,true",
    "30,true,50,--strict-results,0,true",
    "30,false,50,--strict-results,2,false",
    "30,false,50,--strict-results --ttl-unit ms,0,false",
    "30,false,50,--ttl-unit s,1,false",
    "\"30ms\",false,50,--strict-results,0,false",
    "30,true,31000,'',0,false",
    "999,false,1100,'',0,true",
    "1000,false,1100,'',0,false"
  })
  void aPassThatNeedsMillisecondsSaysSoFirst(
      String ttl,
      boolean tokens,
      int secondGrantMillis,
      String options,
      int code,
      boolean warns,
      @TempDir Path folder)
      throws IOException {
    String grant =
        "{'client':%d,'op':'tryAcquire','input':{'ttl':%s},'output':%s,'call_ms':%d,'return_ms':%4$d}%n";
    String history =
        grant.formatted(1, ttl, tokens ? "{'token':1}" : true, 0)
            + grant.formatted(2, ttl, tokens ? "{'token':2}" : true, secondGrantMillis);
    Path report = folder.resolve("report.html");
    Said said =
        Said.of(
            "--model leased-lock --report " + report + " " + options, history.replace('\'', '"'));
    assertThat(said.code()).as(said.text()).isEqualTo(code);
    assertThat(said.text().startsWith("ambiguous")).isEqualTo(code == 2);
    assertThat(said.text().lines().toList().get(1).matches("  warning: .*invalid.*--ttl-unit.*"))
        .as(said.text())
        .isEqualTo(warns);
    assertThat(Files.readString(report).contains("\"warning\":\"this verdict assumes"))
        .isEqualTo(warns);
  }

  @Test
  void aStrictCheckOnlyWarnsIfAPlainMutexCannotJudgeTheHistory() {
    String history =
        """
        {"client":1,"op":"tryAcquire","input":{"ttl":30},"output":true,"call_ms":0,"return_ms":0}
        {"client":1,"op":"renew","input":{"ttl":30},"output":true,"call_ms":10,"return_ms":10}
        {"client":2,"op":"tryAcquire","input":{"ttl":30},"output":true,"call_ms":50,"return_ms":50}
        """;
    Said said = Said.of("--model leased-lock --strict-results", history);
    assertThat(said.code()).as(said.text()).isZero();
    assertThat(said.text()).contains("warning: this verdict assumes");
  }

  /** Each client has waited longer than its TTL, and they are served last to first. */
  @Test
  void aLongQueueWithoutTokensIsDecided() {
    StringBuilder history = new StringBuilder("client,op,input,call_ms,return_ms\n");
    for (int client = 0; client < 60; client++) {
      int granted = 3_000 * (60 - client);
      history.append(client + ",lock,{:ttl 2000}," + client + "," + granted + "\n");
      if (client != 30) {
        history.append(client + ",unlock,," + (granted + 10) + "," + (granted + 20) + "\n");
      }
    }
    Said said = Said.of("", history.toString());
    assertThat(said.code()).as(said.text()).isZero();
    assertThat(said.text()).contains("1 of 60 grants relies");
  }
}
