package io.holdfast.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.bench.worker.Figure;
import java.util.List;
import org.junit.jupiter.api.Test;

class SamplesTest {
  private final Samples samples = new Samples();

  private void add(String load, String system, double... rounds) {
    for (double millis : rounds) {
      Samples.Row row = new Samples.Row("Commands", load, system, system.equals("Holdfast"));
      samples.add(row, List.of(Figure.of("ms", millis)));
    }
  }

  @Test
  void aRowHasItsMedianAndTheMedianRatioToHoldfastUnderTheSameLoad() {
    add("lock", "Holdfast", 100, 200, 900);
    add("status", "Holdfast", 50);
    add("lock", "etcd", 10, 100, 30);
    add("status", "etcd", 25);
    add("watch", "etcd", 5);

    assertThat(samples.tables())
        .singleElement()
        .extracting(ReportTable::markdown)
        .asString()
        .endsWith(
            """
            | lock | Holdfast | 3 | 200 | 1.00x |
            | lock | etcd | 3 | 30 | 10.00x |
            | status | Holdfast | 1 | 50 | 1.00x |
            | status | etcd | 1 | 25 | 2.00x |
            | watch | etcd | 1 | 5 | - |
            """);
  }

  @Test
  void theJsonHasEveryRound() {
    add("lock", "etcd", 10, 100, 30);

    assertThat(samples.json())
        .hasToString("[{\"load\":\"lock\",\"system\":\"etcd\",\"ms\":[10.0,100.0,30.0]}]");
  }
}
