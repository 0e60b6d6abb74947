package io.holdfast.chaos.holdfast.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Problem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members of a cluster as an operator does: it repeats a request until it succeeds.
 * Repeating does no harm, because a change that is made already succeeds at once. Peers have their
 * numbers in the cluster, see {@link HoldfastCluster#memberId}.
 */
public final class MemberAdmin {
  private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(10);
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final long AGAIN_MILLIS = 200;
  private static final HttpApi HTTP =
      new HttpApi(List.of(), ANSWER_PATIENCE, null, Optional.empty());

  private final HoldfastCluster cluster;

  /** Asks the peers of this cluster. */
  public MemberAdmin(ClusterUnderTest cluster) {
    this.cluster = HoldfastCluster.of(cluster);
  }

  /** Roles of the members by their numbers, as the leader knows them. */
  public Map<Integer, String> members() throws IOException, InterruptedException {
    Map<Integer, String> roles = new TreeMap<>();
    for (JsonNode row : granted("GET", "/v1/members", null).path("members")) {
      roles.put(number(row), row.path("role").asText());
    }
    return roles;
  }

  /** Adds the peer at a place as a learner. */
  public void add(int place) throws IOException, InterruptedException {
    JsonNode body =
        HttpApi.object()
            .put("peer", Integer.toString(cluster.memberId(place)))
            .put("peerAddress", cluster.peerAddress(place))
            .put("clientAddress", cluster.clientAddress(place));
    granted("POST", "/v1/members", body);
  }

  /** Stores the present addresses of the peer at a place. */
  public void move(int place) throws IOException, InterruptedException {
    JsonNode body =
        HttpApi.object()
            .put("peerAddress", cluster.peerAddress(place))
            .put("clientAddress", cluster.clientAddress(place));
    granted("POST", "/v1/members/" + cluster.memberId(place) + "/move", body);
  }

  /** The peer address that the leader has stored for a member; empty if it is none. */
  public Optional<String> peerAddress(int member) throws IOException, InterruptedException {
    for (JsonNode row : granted("GET", "/v1/members", null).path("members")) {
      if (number(row) == member) {
        return Optional.of(row.path("peerAddress").asText());
      }
    }
    return Optional.empty();
  }

  /** Lets a learner vote, as soon as it has caught up. */
  public void promote(int member) throws IOException, InterruptedException {
    granted("POST", "/v1/members/" + member + "/promote", HttpApi.object());
  }

  /** Sends one request for a demotion to the peer at a place, and ignores the outcome. */
  public void requestDemotion(int place, int member) {
    URI endpoint = URI.create("http://" + cluster.clientAddress(place));
    FutureTask<JsonNode> request =
        new FutureTask<>(
            () ->
                HTTP.callOne(
                    endpoint, "POST", "/v1/members/" + member + "/demote", HttpApi.object()));
    Thread thread = new Thread(request, "chaos-demotion");
    thread.setDaemon(true);
    thread.start();
  }

  /** Makes a voter a learner. */
  public void demote(int member) throws IOException, InterruptedException {
    granted("POST", "/v1/members/" + member + "/demote", HttpApi.object());
  }

  /** Removes a member for good. */
  public void remove(int member) throws IOException, InterruptedException {
    granted("DELETE", "/v1/members/" + member, null);
  }

  /** Makes a voter lead. */
  public void transfer(int member) throws IOException, InterruptedException {
    JsonNode body = HttpApi.object().put("peer", Integer.toString(member));
    granted("POST", "/v1/cluster/transfer", body);
  }

  /** Saves what the cluster holds, as {@code holdfast snapshot save} does. */
  public void saveBackup(Path file) throws IOException, InterruptedException {
    List<URI> endpoints =
        cluster.clientAddresses().stream().map(it -> URI.create("http://" + it)).toList();
    try {
      new HttpApi(endpoints, PATIENCE, null, Optional.empty()).download("/v1/snapshot", file);
    } catch (Problem refused) {
      throw new IOException("no backup: " + refused.getMessage(), refused);
    }
  }

  /** The member that leads, by the leader's own word. */
  public Optional<Integer> leader() throws IOException, InterruptedException {
    for (JsonNode row : granted("GET", "/v1/members", null).path("members")) {
      if (row.path("leader").asBoolean()) {
        return Optional.of(number(row));
      }
    }
    return Optional.empty();
  }

  private static int number(JsonNode row) {
    return Integer.parseInt(row.path("peer").asText().replace("peer-", ""));
  }

  private JsonNode granted(String method, String path, @Nullable JsonNode body)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    String last = "no peer is running";
    while (true) {
      for (int peer : cluster.peers()) {
        if (cluster.condition(peer) == Condition.RUNNING) {
          try {
            URI endpoint = URI.create("http://" + cluster.clientAddress(peer));
            return HTTP.callOne(endpoint, method, path, body);
          } catch (Problem refused) {
            last = "peer " + peer + ": " + refused.getMessage();
          }
        }
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            method + " " + path + " did not succeed within 120 s; the last response was: " + last);
      }
      TimeUnit.MILLISECONDS.sleep(AGAIN_MILLIS);
    }
  }
}
