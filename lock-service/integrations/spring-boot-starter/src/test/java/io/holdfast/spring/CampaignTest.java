package io.holdfast.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.fixtures.Waits;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CampaignTest {
  @Test
  void onlyTheFirstCallsWaitLongForAnUnreachableService() throws Exception {
    try (InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
        HoldfastClient client = holdfast.newClient();
        HoldfastClient rival = holdfast.newClient();
        Lease unused = rival.lock("election").acquire()) {
      holdfast.cutOff(client);
      Campaign campaign = new Campaign(client, "election");
      campaign.lead(
          won -> {
            throw new AssertionError("the rival leads");
          });
      for (Duration limit : new Duration[] {Duration.ofMillis(1), Duration.ofDays(1)}) {
        assertThatThrownBy(() -> campaign.outcome(limit).get(30, SECONDS))
            .hasMessageContaining("is undecided");
      }
      holdfast.heal(client);
      Waits.await("the outcome")
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(campaign.outcome(Duration.ofDays(1)).get()).isTrue());
      campaign.close();
    }
  }
}
