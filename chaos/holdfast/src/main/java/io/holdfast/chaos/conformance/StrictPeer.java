package io.holdfast.chaos.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.processes.ProcessCluster;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Problem;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.SessionInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A single peer with low limits, whose principals and free disk space a scenario can change. It
 * serves one scenario at a time, so its sessions and watches are that scenario's.
 */
final class StrictPeer {
  /** Above the 1,000 holds that the response to {@code attach} lists. Also the limit of waits. */
  static final int HOLDS_PER_SESSION = 1_200;

  static final int WATCHES_PER_CONNECTION = 64;
  static final int REQUESTS_PER_CONNECTION = 256;
  static final int WAITERS_PER_LOCK = 16;
  static final int SESSIONS = 16;
  static final String DISK_FULL = "the disk of data.dir is nearly full";
  static final List<String> ACQUIRE_AND_READ = List.of("acquire", "read");

  private static final String TESTED = "tested";
  private static final String CROWD = "crowd";
  private static final String WITNESS = "witness";
  private static final String WATCHES_GAUGE = "holdfast_peer_watches";

  private final ProcessCluster cluster;
  private final Path principals;
  private final String secret;
  private final HoldfastClient witness;
  private final HttpApi admin;
  private boolean lowOnDisk;

  /**
   * Writes the first principals, and returns the settings of the peer.
   *
   * @param secret a part of every token
   */
  static List<String> prepare(Path principals, String secret) throws IOException {
    write(principals, secret, new Principal(TESTED, secret, ACQUIRE_AND_READ));
    return List.of(
        "auth.enabled = true",
        "auth.principals-file = " + principals,
        "limit.share-percent = 100",
        "limit.locks-per-session = " + HOLDS_PER_SESSION,
        "limit.watches-per-connection = " + WATCHES_PER_CONNECTION,
        "limit.requests-per-connection = " + REQUESTS_PER_CONNECTION,
        "limit.waiters-per-lock = " + WAITERS_PER_LOCK,
        "limit.sessions = " + SESSIONS);
  }

  private static void write(Path file, String secret, Principal tested) throws IOException {
    Principal.write(
        file,
        List.of(
            tested,
            new Principal(CROWD, secret + CROWD, ACQUIRE_AND_READ),
            new Principal(WITNESS, secret + WITNESS, List.of("acquire", "read", "admin"))));
  }

  StrictPeer(ProcessCluster cluster, Path principals, String secret) {
    this.cluster = cluster;
    this.principals = principals;
    this.secret = secret;
    this.witness = Peers.witnessOf(cluster).bearerToken(secret + WITNESS).build();
    this.admin = Peers.http(cluster.clientAddress(1), secret + WITNESS);
  }

  /** Undoes whatever an earlier scenario has left. */
  StrictPeer reset() throws IOException, InterruptedException {
    admit(token(), ACQUIRE_AND_READ);
    lowOnDisk(false);
    freeSessions();
    endTestedSessions();
    // The witness needs its session before the others are used up.
    witness.lock(WITNESS).acquire().release();
    return this;
  }

  HoldfastClient witness() {
    return witness;
  }

  /** The first token of the clients under test. */
  String token() {
    return secret;
  }

  /** A client behind a wire to this peer. */
  Client client(Stage stage, Duration ttl, Duration timeout)
      throws IOException, InterruptedException {
    return stage.client(
        cluster.clientAddresses(),
        open ->
            open.put("token", token())
                .put("ttlMillis", stage.slowed(ttl).toMillis())
                .put("requestTimeoutMillis", stage.slowed(timeout).toMillis()));
  }

  /** Replaces the token and the permissions of the clients under test. */
  void admit(String token, List<String> allowed) throws IOException, InterruptedException {
    write(principals, secret, new Principal(TESTED, token, allowed));
    cluster.reload(1);
  }

  void lowOnDisk(boolean low) throws IOException, InterruptedException {
    cluster.refuseGrowth(1, low ? Optional.of(DISK_FULL) : Optional.empty());
    lowOnDisk = low;
  }

  boolean isLowOnDisk() {
    return lowOnDisk;
  }

  /** Opens sessions until the peer refuses one. */
  void useUpSessions() throws InterruptedException {
    HttpApi crowd = Peers.http(cluster.clientAddress(1), secret + CROWD);
    JsonNode opening = HttpApi.object().put("ttlMillis", Stage.LONG_TTL.toMillis());
    try {
      for (int opened = 0; opened < SESSIONS; opened++) {
        crowd.call("POST", "/v1/sessions", opening, Duration.ZERO);
      }
    } catch (Problem problem) {
      if (problem.kind() != Problem.Kind.REFUSED) {
        throw problem;
      }
    }
  }

  void freeSessions() throws InterruptedException {
    endSessions(CROWD);
  }

  void endTestedSessions() throws InterruptedException {
    endSessions(TESTED);
  }

  void endSession(long session) throws InterruptedException {
    admin.call("DELETE", "/v1/sessions/" + session + "?now=true", null, Duration.ZERO);
  }

  private void endSessions(String principal) throws InterruptedException {
    admin.call("DELETE", "/v1/sessions?now=true&principal=" + principal, null, Duration.ZERO);
  }

  List<SessionInfo> testedSessions() throws InterruptedException {
    return witness.reads().sessions(0, SESSIONS).rows().stream()
        .filter(session -> session.principal().equals(Optional.of(TESTED)))
        .toList();
  }

  boolean isLiving(long session) throws InterruptedException {
    return testedSessions().stream().anyMatch(it -> it.id() == session);
  }

  /**
   * Takes a free lock in a session of a client under test, as its job may. Returns false if the
   * session has ended.
   */
  boolean acquireInSession(String lock, long session, String token) throws InterruptedException {
    JsonNode acquire = HttpApi.object().put("session", session).put("owner", "job");
    try {
      return Peers.http(cluster.clientAddress(1), token)
          .call("POST", HttpApi.lockPath(lock) + "/acquire", acquire, Duration.ZERO)
          .has("token");
    } catch (Problem problem) {
      if (isLiving(session)) {
        throw problem;
      }
      return false;
    }
  }

  /** The witness has none. */
  long watches() throws InterruptedException {
    return (long)
        new AdminClient(admin)
            .metrics()
            .map(metrics -> metrics.sum(WATCHES_GAUGE))
            .orElse(OptionalDouble.empty())
            .orElseThrow(() -> Violation.unlessSlow("the peer did not report its watches"));
  }
}
