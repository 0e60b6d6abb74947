package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.cluster.Links;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/** Peers that exist only as their conditions. */
class FakeCluster implements ClusterUnderTest {
  private final Map<Integer, Condition> conditions = new ConcurrentSkipListMap<>();

  FakeCluster(int size) {
    for (int peer = 1; peer <= size; peer++) {
      conditions.put(peer, Condition.RUNNING);
    }
  }

  @Override
  public String kind() {
    return "memory";
  }

  @Override
  public List<Integer> peers() {
    return List.copyOf(conditions.keySet());
  }

  @Override
  public String clientAddress(int peer) {
    return "peer:" + peer;
  }

  @Override
  public void startAll(Duration timeout) {
    peers().forEach(this::start);
  }

  @Override
  public void start(int peer) {
    conditions.put(peer, Condition.RUNNING);
  }

  @Override
  public void kill(int peer) {
    conditions.put(peer, Condition.DOWN);
  }

  @Override
  public void pause(int peer) throws IOException {
    conditions.put(peer, Condition.PAUSED);
  }

  @Override
  public void resume(int peer) {
    start(peer);
  }

  @Override
  public void stop(int peer) {
    kill(peer);
  }

  @Override
  public Condition condition(int peer) {
    return conditions.get(peer);
  }

  @Override
  public boolean isReady(int peer) {
    return condition(peer) == Condition.RUNNING;
  }

  @Override
  public Links links() {
    return new Links() {
      @Override
      public Optional<String> unsupportedWhy() {
        return Optional.of("it has no network");
      }

      @Override
      public void cut(Set<Link> oneWay) {
        throw new UnsupportedOperationException();
      }

      @Override
      public void heal() {
        throw new UnsupportedOperationException();
      }

      @Override
      public long lost(int peer) {
        return -1;
      }
    };
  }

  @Override
  public void collect(Path folder) {}

  @Override
  public List<Fact> facts() {
    return List.of();
  }

  @Override
  public void close() {}
}
