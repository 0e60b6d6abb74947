package io.holdfast.bench.holdfast;

import io.holdfast.api.LeaderHint;
import io.holdfast.bench.worker.Access;
import io.holdfast.bench.worker.DelayProxy;
import io.holdfast.bench.worker.LockClient;
import io.holdfast.bench.worker.LockSystem;
import io.holdfast.bench.worker.Members;
import io.holdfast.bench.worker.Setup;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.ClusterSecrets;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.cluster.PeerProcess;
import io.holdfast.cli.cluster.ServerCertificate;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.ClientAccess;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.ClientListener;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Peers as processes, and the Java client. The system property {@code holdfast.launcher} names the
 * launcher of the build, and {@code holdfast.build} its version.
 */
public final class Holdfast implements LockSystem {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration SESSION_TTL = Duration.ofSeconds(15);

  private static final Duration PEER_DELAY = Duration.ofMillis(1);

  private final LocalCluster cluster;
  private final ClientAccess operator;
  private final ClientAccess application;
  private final AdminClient anyPeer;
  private final Optional<DelayProxy> proxy;

  private final Setup setup;

  private Holdfast(ClusterPlan plan, Setup setup, ClientAccess operator, ClientAccess application)
      throws IOException {
    this.setup = setup;
    this.operator = operator;
    this.application = application;
    this.proxy = setup.newProxy();
    Path launcher = Path.of(System.getProperty("holdfast.launcher"));
    ClusterPlan bound =
        proxy.isEmpty() ? plan : plan.with(List.of("peer.bind-host = " + DelayProxy.BEHIND));
    this.cluster = LocalCluster.launchedBy(launcher, bound, setup.jvmOptions());
    this.anyPeer = admin(plan.clientAddresses(), PATIENCE);
  }

  /** Starts the peers with the defaults of their launcher. */
  public static final class Factory implements LockSystem.Factory {
    @Override
    public Holdfast start(Path directory, Setup setup) throws Exception {
      return Holdfast.start(directory, setup, setup.newCertificate(directory));
    }
  }

  /**
   * Starts the peers and waits until they serve.
   *
   * @param tls with which they serve their clients
   */
  public static Holdfast start(Path directory, Setup setup, Optional<ServerCertificate> tls)
      throws IOException, InterruptedException {
    ClusterPlan plan =
        ClusterPlan.onFreePorts("compare", directory, setup.members()).with(setup.settings());
    if (setup.has(Setup.Trait.SECURED)) {
      ClusterPlan secured = plan.secured();
      ClusterSecrets secrets = secured.secrets().orElseThrow();
      return new Holdfast(secured, setup, secrets.operator(), secrets.application()).started();
    }
    ClientAccess access = ClientAccess.PLAIN;
    if (tls.isPresent()) {
      plan =
          plan.with(
              List.of(
                  "tls.enabled = true",
                  "tls.certificate-file = " + tls.get().certificate(),
                  "tls.key-file = " + tls.get().key()));
      access = ClientAccess.trusting(tls.get().certificate(), Optional.empty());
    }
    return new Holdfast(plan, setup, access, access).started();
  }

  private Holdfast started() throws IOException, InterruptedException {
    if (proxy.isPresent()) {
      proxy.get().setDelay(setup.has(Setup.Trait.DELAYED) ? PEER_DELAY : Duration.ZERO);
      for (ClusterPlan.PeerPlan peer : cluster.plan().peers()) {
        proxy.get().forward(peer.id() - 1, peer.peerPort(), Duration.ZERO);
      }
    }
    cluster.startAll();
    for (PeerProcess peer : cluster.alive()) {
      AdminClient admin = admin(List.of(peer.plan().clientAddress()), PROBE_TIMEOUT);
      peer.await("it is ready", PATIENCE, admin.at(admin.endpoints().get(0))::isReady);
    }
    return this;
  }

  /** In the order of the members. */
  public List<String> clientAddresses() {
    return cluster.plan().clientAddresses();
  }

  /** The process of a running member, counted from 0. */
  public PeerProcess process(int member) {
    return cluster
        .peer(member + 1)
        .orElseThrow(() -> new IllegalStateException("peer " + (member + 1) + " has ended"));
  }

  /** Starts a member that has ended, without waiting for it. */
  public PeerProcess launch(int member) throws IOException {
    return cluster.start(member + 1);
  }

  /** A client of one member's HTTP API. */
  public AdminClient admin(int member) {
    return anyPeer.at(anyPeer.endpoints().get(member));
  }

  /** The sum of a member's series of this name. */
  public long metric(int member, String name) throws InterruptedException {
    return (long) admin(member).metrics().orElseThrow().sum(name).orElseThrow();
  }

  /** A Java client with default settings, which logs nothing. */
  public ClientBuilder clientBuilder() {
    return clientBuilder(clientAddresses());
  }

  private ClientBuilder clientBuilder(List<String> addresses) {
    ClientBuilder builder =
        HoldfastClient.builder()
            .endpoints(addresses.toArray(new String[0]))
            .listener(new ClientListener() {});
    application.caFile().ifPresent(builder::tlsFiles);
    application.token().ifPresent(builder::bearerToken);
    return builder;
  }

  private AdminClient admin(List<String> addresses, Duration timeout) {
    return new AdminClient(operator.http(addresses, timeout));
  }

  @Override
  public String version() {
    String build = System.getProperty("holdfast.build");
    return cluster.plan().secrets().isPresent() ? build + ", secured" : build;
  }

  @Override
  public List<Long> memberPids() {
    return cluster.alive().stream().map(PeerProcess::pid).toList();
  }

  /** A client would move to the leader by itself, but a slow load can end before it does. */
  @Override
  public Clients open(int count) throws InterruptedException {
    List<String> used =
        setup.has(Setup.Trait.IN_ZONES) ? List.of(leaderAddress()) : clientAddresses();
    return new HoldfastClients(used, Math.min(count, CONNECTIONS_MAX));
  }

  @Override
  public Access access() throws InterruptedException {
    List<String> addresses = clientAddresses();
    return Access.of(addresses, addresses.indexOf(leaderAddress()), application.caFile());
  }

  private String leaderAddress() throws InterruptedException {
    AtomicInteger member = new AtomicInteger();
    Members.await(
        "a leader",
        () -> {
          member.set(leader());
          return member.get() >= 0;
        });
    return clientAddresses().get(member.get());
  }

  @Override
  public void runOnNewClient(String lock, Duration wait, Job job) throws InterruptedException {
    try (HoldfastClient client = clientBuilder().build()) {
      client.lock(lock).run(wait, lease -> job.run());
    }
  }

  @Override
  public long term() throws InterruptedException {
    Members.await("a leader", () -> anyPeer.cluster().reply().leader() != null);
    return anyPeer.cluster().reply().term();
  }

  @Override
  public int leader() throws InterruptedException {
    List<String> addresses = clientAddresses();
    LeaderHint leader = admin(addresses, PATIENCE).cluster().reply().leader();
    return leader == null ? -1 : addresses.indexOf(leader.clientAddress());
  }

  @Override
  public void kill(int member) throws InterruptedException {
    Optional<PeerProcess> peer = cluster.peer(member + 1);
    if (peer.isPresent()) {
      peer.get().kill();
    }
  }

  @Override
  public void stop(int member) throws InterruptedException {
    Members.stopGracefully(cluster.peer(member + 1).orElseThrow());
  }

  /** Waits as the manual tells operators to. Builds without that parameter ignore it. */
  @Override
  public void restart(int member) throws IOException, InterruptedException {
    PeerProcess peer = launch(member);
    URI endpoint = operator.endpoint(peer.plan().clientAddress());
    HttpApi http = operator.http(List.of(peer.plan().clientAddress()), PROBE_TIMEOUT);
    peer.await(
        "the next peer may stop",
        PATIENCE,
        () -> http.page(endpoint, "/health/ready?rollout=true").isPresent());
  }

  @Override
  public DelayProxy proxy() {
    return proxy.orElseGet(LockSystem.super::proxy);
  }

  @Override
  public void close() {
    cluster.close();
    proxy.ifPresent(DelayProxy::close);
  }

  private final class HoldfastClients implements Clients {
    private final List<HoldfastClient> connections = new ArrayList<>();

    HoldfastClients(List<String> addresses, int count) {
      for (int i = 0; i < count; i++) {
        List<String> turned = new ArrayList<>(addresses);
        Collections.rotate(turned, i);
        connections.add(clientBuilder(turned).sessionTtl(SESSION_TTL).build());
      }
    }

    @Override
    public LockClient client(int number, String lock) {
      return new Competitor(lock(number, lock));
    }

    @Override
    public LockClient cachedClient(int number, String lock) {
      return new Competitor(lock(number, lock).cached());
    }

    private DistributedLock lock(int number, String name) {
      return connections.get(number % connections.size()).lock(name);
    }

    @Override
    public void close() {
      connections.forEach(HoldfastClient::close);
    }
  }

  private static final class Competitor implements LockClient {
    private final DistributedLock lock;
    private @Nullable Lease lease;

    Competitor(DistributedLock lock) {
      this.lock = lock;
    }

    @Override
    public void acquire() throws InterruptedException {
      lease = lock.acquire();
    }

    @Override
    public void release() {
      if (lease != null) {
        lease.release();
      }
    }

    @Override
    public boolean hasLocalToken() {
      return true;
    }

    @Override
    public long token() {
      return lease == null ? 0 : lease.token();
    }
  }
}
