package io.holdfast.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.InMemoryHoldfast;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Spring Integration's own leader election on our registry. */
@Timeout(60)
class LeaderInitiatorTest {
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

  private final class Named extends DefaultCandidate {
    private final String name;
    private final HoldfastLockRegistry registry;

    Named(String name, HoldfastLockRegistry registry) {
      super(name, "reports");
      this.name = name;
      this.registry = registry;
    }

    @Override
    public void onGranted(Context context) {
      registry.obtain(getRole()).lease().publishAsync(name).join();
      told.add(name + " leads");
    }

    @Override
    public void onRevoked(Context context) {
      told.add(name + " led");
    }
  }

  private LockRegistryLeaderInitiator initiator(String name, HoldfastClient client) {
    HoldfastLockRegistry registry = new HoldfastLockRegistry(client, "");
    LockRegistryLeaderInitiator initiator =
        new LockRegistryLeaderInitiator(registry, new Named(name, registry));
    initiator.setApplicationEventPublisher(event -> {});
    initiator.setHeartBeatMillis(10);
    initiator.setBusyWaitMillis(10);
    return initiator;
  }

  private String next() throws InterruptedException {
    return told.poll(30, TimeUnit.SECONDS);
  }

  @Test
  void oneLeadsAndTheOtherFollowsWhenItStopsOrLosesItsSession() throws Exception {
    try (InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
        HoldfastClient one = holdfast.newClient();
        HoldfastClient two = holdfast.newClient()) {
      LockRegistryLeaderInitiator first = initiator("first", one);
      LockRegistryLeaderInitiator second = initiator("second", two);
      first.start();
      assertThat(next()).isEqualTo("first leads");
      assertThat(two.election("reports").leader().orElseThrow().value()).contains("first");
      second.start();
      holdfast.expire(one.reads().lock("reports").holders().get(0).session());
      assertThat(new String[] {next(), next()})
          .containsExactlyInAnyOrder("first led", "second leads");
      second.stop();
      assertThat(new String[] {next(), next()})
          .containsExactlyInAnyOrder("second led", "first leads");
      first.stop();
      assertThat(next()).isEqualTo("first led");
    }
  }
}
