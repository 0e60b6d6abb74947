package io.holdfast.chaos.holdfast.cluster;

import io.holdfast.api.LeaderHint;
import io.holdfast.api.Reply.ClusterState;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Metrics;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.http.Response;
import java.time.Duration;
import java.util.Optional;

/** Asks a peer for its state, over HTTP. For any thread. */
public final class PeerProbe {
  private static final Duration PATIENCE = Duration.ofMillis(800);

  private PeerProbe() {}

  /** The peer's own view of the cluster; empty if it does not answer within 0.8 s. */
  public static Optional<PeerStatus> status(int peer, String clientAddress) {
    return ask(clientAddress, AdminClient::cluster).map(response -> statusOf(peer, response));
  }

  /** The peer's metrics page; empty if it does not answer within 0.8 s. */
  public static Optional<String> metrics(String clientAddress) {
    return ask(clientAddress, AdminClient::metrics).flatMap(metrics -> metrics.map(Metrics::page));
  }

  /** The digest of the peer's state; empty if it does not answer within 0.8 s. */
  public static Optional<StateDigest> digest(String clientAddress) {
    return ask(clientAddress, AdminClient::digest)
        .map(it -> new StateDigest(it.appliedIndex(), it.digest()));
  }

  /** Whether the peer says it is ready. */
  public static boolean isReady(String clientAddress) {
    return ask(clientAddress, AdminClient::isReady).orElse(false);
  }

  private static PeerStatus statusOf(int peer, Response<ClusterState> response) {
    ClusterState view = response.reply();
    boolean isListed = view.peers().stream().anyMatch(row -> row.peer().equals(view.peer()));
    LeaderHint leader = view.leader();
    return new PeerStatus(
        peer,
        isListed ? response.roleName(view.peer()) : "unknown",
        view.term(),
        leader == null ? null : leader.peer(),
        view.commitIndex(),
        view.appliedIndex(),
        view.degraded());
  }

  private static <T> Optional<T> ask(String clientAddress, AdminClient.Call<T> call) {
    try {
      return Optional.of(
          call.sendWith(Keychain.of(clientAddress).adminAt(clientAddress, PATIENCE)));
    } catch (Problem silent) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
