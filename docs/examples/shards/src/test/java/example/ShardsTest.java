package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.InMemoryHoldfast;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ShardsTest {
  private final InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
  private final Map<Integer, Integer> owners = new HashMap<>();
  private int starts;
  private int overlaps;

  @Test
  @Timeout(120)
  void eachInstanceGetsItsShareAndAJoinMovesOnlyThat() throws InterruptedException {
    Thread first = start(0);
    awaitShares(10, 0, 0);
    Thread second = start(1);
    awaitShares(5, 5, 0);
    Thread third = start(2);
    awaitShares(4, 3, 3);
    assertEquals(10 + 5 + 3, starts);
    first.interrupt();
    awaitShares(0, 5, 5);
    second.interrupt();
    third.interrupt();
    awaitShares(0, 0, 0);
    assertEquals(0, overlaps);
  }

  private Thread start(int instance) {
    HoldfastClient client = holdfast.newClient();
    Shards shards = new Shards(client, "mail", 10, (shard, token) -> serve(instance, shard));
    Thread thread =
        new Thread(
            () -> {
              try {
                shards.run();
              } catch (InterruptedException stopped) {
                client.close();
              }
            });
    thread.start();
    return thread;
  }

  private void serve(int instance, int shard) throws InterruptedException {
    synchronized (this) {
      starts++;
      overlaps += owners.put(shard, instance) == null ? 0 : 1;
      notifyAll();
    }
    try {
      new CountDownLatch(1).await();
    } finally {
      synchronized (this) {
        owners.remove(shard);
        notifyAll();
      }
    }
  }

  private synchronized void awaitShares(Integer... shares) throws InterruptedException {
    while (!shares().equals(List.of(shares))) {
      wait();
    }
  }

  private List<Integer> shares() {
    return IntStream.range(0, 3).mapToObj(it -> Collections.frequency(owners.values(), it)).toList();
  }
}
