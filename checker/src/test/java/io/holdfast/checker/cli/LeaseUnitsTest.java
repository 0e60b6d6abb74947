package io.holdfast.checker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Writes generated runs of a lock with leases in each combination of units. */
class LeaseUnitsTest {
  private static final int SEEDS = Integer.getInteger("holdfast.leases.seeds", 25);

  @Test
  void statedUnitsGiveTheTrueVerdictAndABareTtlNone() {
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
            if (!ttl.equals("text")) {
              assertThat(unstated.code()).as(what + unstated.text()).isEqualTo(2);
            } else if (unstated.code() != truth) {
              assertThat(unstated.text()).as(what).contains("--time-unit");
            }
          }
        }
      }
    }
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
    Said said = Said.of("--ttl-unit ms", history.toString());
    assertThat(said.code()).as(said.text()).isZero();
  }
}
