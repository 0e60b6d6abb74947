package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.nemesis.Readiness;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Peers whose log keeps growing, and of which peer 3 lags by one entry. */
class DigestWatchTest {
  private final List<String> differences = new CopyOnWriteArrayList<>();
  private final AtomicLong[] asked = {new AtomicLong(1), new AtomicLong(1), new AtomicLong()};
  private volatile OptionalLong calm = OptionalLong.of(2);
  private volatile String lostByPeer3 = "";

  private final FakeCluster cluster =
      new FakeCluster(3) {
        @Override
        public boolean hasDigests() {
          return true;
        }

        @Override
        public Optional<StateDigest> digest(int peer) {
          long index = asked[peer - 1].incrementAndGet();
          return Optional.of(new StateDigest(index, index + (peer == 3 ? lostByPeer3 : "")));
        }
      };

  private static void await(BooleanSupplier done) throws Exception {
    assertThat(
            Readiness.catchMoment(
                Duration.ofMinutes(1), () -> Optional.of(done.getAsBoolean()).filter(it -> it)))
        .isPresent();
  }

  @Test
  void statesAreComparedOnceAfterEachFaultUntilOneDiffers() throws Exception {
    try (DigestWatch watch = new DigestWatch(cluster, () -> calm, differences::add)) {
      await(() -> watch.clause(3).endsWith("after 1 of 3 faults"));
      calm = OptionalLong.of(4);
      await(() -> watch.clause(3).endsWith("after 2 of 3 faults"));
      assertThat(differences).isEmpty();

      lostByPeer3 = "-lost";
      calm = OptionalLong.of(6);

      await(() -> !differences.isEmpty());
      assertThat(differences).singleElement().asString().contains("differ at log index", "-lost");
      assertThat(watch.clause(3)).endsWith("differed after a fault");
    }
  }
}
