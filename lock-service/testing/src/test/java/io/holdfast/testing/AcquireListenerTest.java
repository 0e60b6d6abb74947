package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AcquireListenerTest {
  @Test
  void aFrameworkSeesEachLeaseAndWhetherItsLockWasFreed() throws InterruptedException {
    HoldfastClient client = new InMemoryHoldfast().newClient();
    List<Lease> seen = new ArrayList<>();
    Consumer<Lease> listener = seen::add;

    client.addAcquireListener(listener);
    client.lock("freed").acquire().release();
    client.lock("kept").acquire().release(Duration.ofHours(1));
    client.lock("held").acquire();
    client.removeAcquireListener(listener);
    client.lock("unseen").acquire();

    assertThat(seen).extracting(Lease::hasFreedLock).containsExactly(true, false, false);
  }
}
