package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sessions that last longer by {@link ClientBuilder#sessionGrace}. */
class SessionGraceTest {
  private final Script script = new Script();

  private Lease held(Duration ttl, Duration grace) {
    return script.held(script.builder("a:1").sessionTtl(ttl).sessionGrace(grace).build().lock("x"));
  }

  @Test
  void keepAlivesLeaveAsOftenAsWithoutTheGrace() {
    Lease lease = held(Duration.ofSeconds(3), Duration.ofSeconds(7));
    script.advanceMillis(3_500);

    assertThat(script.line().timesOf(Request.KeepAlive.class))
        .containsExactly(1_000L, 2_000L, 3_000L);
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void theGraceDelaysTheLossButNotTheWarning() {
    List<String> told = new ArrayList<>();
    script.answersKeepAlives = false;
    Lease lease =
        held(Duration.ofSeconds(3), Duration.ofSeconds(7))
            .onAtRisk(() -> told.add("at risk at " + script.nowMillis()))
            .onLost(why -> told.add("lost at " + script.nowMillis()));
    script.advanceMillis(12_000);

    assertThat(told).containsExactly("at risk at 2000", "lost at 9500");
    assertThat(lease.isValid()).isFalse();
  }

  /** The service allows from one second to one day. */
  @ParameterizedTest
  @CsvSource({
    "PT10S,  PT0S,  PT10S, PT0S",
    "PT0.2S, PT0S,  PT1S,  PT0S",
    "PT0.2S, PT10S, PT11S, PT10S",
    "PT23H,  PT2H,  PT24H, PT1H",
    "PT24H,  PT2H,  PT24H, PT0S"
  })
  void theBoundsOfTheServiceApplyToTheTtlFirst(
      Duration ttl, Duration grace, Duration grantedTtl, Duration grantedGrace) {
    Lease lease = held(ttl, grace);

    assertThat(lease.sessionTtl()).isEqualTo(grantedTtl);
    assertThat(lease.sessionGrace()).isEqualTo(grantedGrace);
  }
}
