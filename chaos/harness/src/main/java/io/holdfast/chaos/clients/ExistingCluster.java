package io.holdfast.chaos.clients;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.Links;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A cluster that somebody else runs. The harness only sends it requests: it makes no faults, reads
 * no logs and compares no replicas.
 *
 * @param endpoints {@code host:port} of its peers
 * @param probed whether its peers report their status without credentials
 */
public record ExistingCluster(SystemUnderTest system, List<String> endpoints, boolean probed)
    implements Testbed {
  /** Where the peers run, as reports name it. */
  public static final String ON = "endpoints";

  private static final int CONNECT_MILLIS_MAX = 1_000;

  private static final String NOT_OURS = "the harness does not manage this cluster";

  /** A prefix that keeps a run's locks apart from a cluster's real locks, and from other runs. */
  public static String newLockPrefix() {
    return "chaos/" + UUID.randomUUID() + "/";
  }

  @Override
  public String name() {
    return ON;
  }

  @Override
  public Optional<String> unavailableWhy() {
    return Optional.empty();
  }

  @Override
  public List<Nemesis> nemeses() {
    return List.of();
  }

  @Override
  public ClusterUnderTest create(int peers, Path work, List<String> settings) {
    return new Cluster(this);
  }

  private static boolean accepts(String endpoint) {
    try (Socket socket = new Socket()) {
      socket.connect(Relay.socketAddress(endpoint), CONNECT_MILLIS_MAX);
      return true;
    } catch (IOException unreachable) {
      return false;
    }
  }

  private static final class Cluster implements ClusterUnderTest, Links {
    private final ExistingCluster of;
    private final Map<Integer, Integer> calls = new ConcurrentHashMap<>();
    private volatile boolean hasStatus;

    Cluster(ExistingCluster of) {
      this.of = of;
    }

    @Override
    public String kind() {
      return ON;
    }

    @Override
    public List<Integer> peers() {
      return IntStream.rangeClosed(1, of.endpoints.size()).boxed().toList();
    }

    @Override
    public String clientAddress(int peer) {
      return of.endpoints.get(peer - 1);
    }

    @Override
    public void startAll(Duration timeout) throws IOException {
      if (!isReady(1)) {
        throw new IOException("no peer accepts connections at " + String.join(", ", of.endpoints));
      }
    }

    /** Its owner may keep a peer down; the final acquires show whether the cluster serves. */
    @Override
    public boolean isReady(int peer) {
      return of.endpoints.stream().anyMatch(ExistingCluster::accepts);
    }

    @Override
    public Optional<PeerStatus> status(int peer) {
      // The service may speak another protocol: until it responds, the intervals double.
      if (!of.probed || (!hasStatus && Integer.bitCount(calls.merge(peer, 1, Integer::sum)) > 1)) {
        return Optional.empty();
      }
      Optional<PeerStatus> status = of.system.status(peer, clientAddress(peer));
      if (status.isPresent()) {
        hasStatus = true;
      }
      return status;
    }

    @Override
    public Condition condition(int peer) {
      return Condition.RUNNING;
    }

    @Override
    public void start(int peer) throws IOException {
      throw new IOException(NOT_OURS);
    }

    @Override
    public void kill(int peer) throws IOException {
      throw new IOException(NOT_OURS);
    }

    @Override
    public void pause(int peer) throws IOException {
      throw new IOException(NOT_OURS);
    }

    @Override
    public void resume(int peer) throws IOException {
      throw new IOException(NOT_OURS);
    }

    @Override
    public void stop(int peer) throws IOException {
      throw new IOException(NOT_OURS);
    }

    @Override
    public Optional<String> followExits(Consumer<Exit> listener) {
      return Optional.of(NOT_OURS);
    }

    @Override
    public Links links() {
      return this;
    }

    @Override
    public Optional<String> unsupportedWhy() {
      return Optional.of(NOT_OURS);
    }

    @Override
    public void cut(Set<Link> oneWay) throws IOException {
      throw new IOException(NOT_OURS);
    }

    @Override
    public void heal() throws IOException {
      throw new IOException(NOT_OURS);
    }

    @Override
    public long lost(int peer) {
      return -1;
    }

    @Override
    public void collect(Path folder) {
      // Its logs are its owner's.
    }

    @Override
    public List<Fact> facts() {
      return List.of(new Fact("endpoints", String.join(", ", of.endpoints)));
    }

    @Override
    public void close() {
      // Nothing was started.
    }
  }
}
