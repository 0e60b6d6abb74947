package io.holdfast.bench.ageing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Leadership;
import io.holdfast.client.Lease;
import io.holdfast.client.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Long-lived sessions of one application, which stand by in an election and use locks meanwhile.
 */
final class Replicas {
  private static final String ELECTION = "scheduler";
  private static final Duration WAIT = Duration.ofMinutes(1);

  private final Leadership leader;
  private final List<Session> sessions = new ArrayList<>();
  private final List<CompletableFuture<Leadership>> campaigns = new ArrayList<>();
  private long names;

  /** The sessions end with the client. */
  Replicas(HoldfastClient client, int standbys) throws InterruptedException {
    leader = client.newSession().election(ELECTION).campaign();
    while (sessions.size() < standbys) {
      Session session = client.newSession();
      sessions.add(session);
      campaigns.add(session.election(ELECTION).campaignAsync());
    }
  }

  long names() {
    return names;
  }

  /** Every standby acquires and releases a new name, which sorts far from the previous one. */
  void useALockEach() {
    List<CompletableFuture<Void>> pairs = new ArrayList<>();
    for (Session session : sessions) {
      String name = "carts/" + new StringBuilder().append(names++).reverse();
      pairs.add(
          session
              .lock(name)
              .acquireAsync(WAIT)
              .thenApply(Lease::requireValid)
              .thenCompose(Lease::releaseAsync));
    }
    pairs.forEach(CompletableFuture::join);
  }

  void assertUndisturbed() {
    leader.lease().requireValid();
    assertThat(campaigns).as("the standbys' campaigns").noneMatch(CompletableFuture::isDone);
  }

  void assertThatEachTakesOver() throws Exception {
    assertUndisturbed();
    CompletableFuture<?>[] terms =
        campaigns.stream()
            .map(campaign -> campaign.thenCompose(term -> term.lease().releaseAsync()))
            .toArray(CompletableFuture<?>[]::new);
    leader.resign();
    CompletableFuture.allOf(terms).get(WAIT.toSeconds(), TimeUnit.SECONDS);
  }
}
