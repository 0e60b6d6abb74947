package io.holdfast.chaos.planted;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SeedProbeTest {
  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "41, refused proposals take no memory and nothing of a share",
    "2013, a new member fetches the log in small batches over a slow disk",
    "8250, the majority needs a voter that lacks 800 entries",
    "9457, the retries of an outage take half a minute to commit",
  })
  void aHardSeedIsClean(long seed, String situation) {
    assertThat(new SeedProbe().apply("APPLICATIONS", seed)).as(situation).isNull();
  }
}
