package io.holdfast.bench.rivals.etcd;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.holdfast.bench.driver.DriverClient;
import io.holdfast.bench.worker.Access;
import io.holdfast.bench.worker.DelayProxy;
import io.holdfast.bench.worker.LockClient;
import io.holdfast.bench.worker.LockSystem;
import io.holdfast.bench.worker.MemberProcesses;
import io.holdfast.bench.worker.Members;
import io.holdfast.bench.worker.Setup;
import io.holdfast.chaos.rivals.etcd.EtcdDriver;
import io.holdfast.cli.cluster.ServerCertificate;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLException;

/**
 * Members, and its lock service (v3lock) by jetcd.
 *
 * @param ports for each member, one for clients and one for peers
 * @param delays between the members, if they are in zones
 * @param tls for clients
 */
public record Etcd(
    Members members,
    List<Integer> ports,
    boolean shortTimeouts,
    Optional<DelayProxy> delays,
    Optional<ServerCertificate> tls)
    implements MemberProcesses {
  private static final Duration LEASE = Duration.ofSeconds(15);

  /** etcd's leases have no default TTL, so a host uses Holdfast's. */
  private static final long HOST_LEASE_SECONDS = 10;

  private static final long PROBE_SECONDS = 2;

  /** Starts it with etcd's defaults, which limit no client. */
  public static final class Factory implements LockSystem.Factory {
    @Override
    public LockSystem start(Path directory, Setup setup) throws Exception {
      return Etcd.start(directory, setup);
    }
  }

  private static Etcd start(Path directory, Setup setup) throws Exception {
    int size = setup.members();
    boolean shortTimeouts = setup.has(Setup.Trait.SHORT_TIMEOUTS);
    Optional<DelayProxy> delays = setup.newProxy();
    Optional<ServerCertificate> tls = setup.newCertificate(directory);
    Etcd system =
        new Etcd(new Members(directory), Members.freePorts(size * 2), shortTimeouts, delays, tls);
    for (int member = 0; member < size; member++) {
      if (delays.isPresent()) {
        delays.get().forward(member, system.peerPort(member), Duration.ZERO);
      }
      system.launch(member);
    }
    system.awaitServing();
    return system;
  }

  private int size() {
    return ports.size() / 2;
  }

  private void launch(int member) throws IOException {
    String listenHost = delays.isPresent() ? DelayProxy.BEHIND : Members.HOST;
    String peers =
        IntStream.range(0, size())
            .mapToObj(it -> "m" + it + "=" + peerUrl(it))
            .collect(Collectors.joining(","));
    List<String> command =
        new ArrayList<>(
            List.of(
                "etcd",
                "--name=m" + member,
                "--data-dir=" + members.folder(member).resolve("data"),
                "--listen-client-urls=" + clientUrl(member),
                "--advertise-client-urls=" + clientUrl(member),
                "--listen-peer-urls=http://" + listenHost + ":" + peerPort(member),
                "--initial-advertise-peer-urls=" + peerUrl(member),
                "--initial-cluster=" + peers,
                // The defaults are 100 and 1000. Elections start after one to two timeouts.
                "--heartbeat-interval=" + (shortTimeouts ? 50 : 100),
                "--election-timeout=" + (shortTimeouts ? 300 : 1000),
                "--logger=zap"));
    tls.ifPresent(
        it -> command.addAll(List.of("--cert-file=" + it.certificate(), "--key-file=" + it.key())));
    members.start(member, command);
  }

  private String clientUrl(int member) {
    return (tls.isPresent() ? "https://" : "http://") + Members.HOST + ":" + ports.get(member * 2);
  }

  private Client connect(IntStream used) throws SSLException {
    ClientBuilder builder =
        Client.builder().endpoints(used.mapToObj(this::clientUrl).toArray(String[]::new));
    if (tls.isPresent()) {
      File trusted = tls.get().certificate().toFile();
      builder.authority(Setup.CERTIFIED_NAME).sslContext(it -> it.trustManager(trusted));
    }
    return builder.build();
  }

  private String peerUrl(int member) {
    return "http://" + Members.HOST + ":" + peerPort(member);
  }

  private int peerPort(int member) {
    return ports.get(member * 2 + 1);
  }

  private void awaitServing() throws InterruptedException {
    for (int member = 0; member < size(); member++) {
      Members.awaitPort(ports.get(member * 2));
    }
    Members.await("all etcd members to agree on a leader", () -> agreeOnLeader());
  }

  private boolean agreeOnLeader() throws Exception {
    List<Long> leaders = new ArrayList<>();
    for (int member = 0; member < size(); member++) {
      leaders.add(statusOf(member).getLeader());
    }
    return leaders.get(0) != 0 && Collections.frequency(leaders, leaders.get(0)) == size();
  }

  private StatusResponse statusOf(int member) throws Exception {
    try (Client client = connect(IntStream.of(member))) {
      return client
          .getMaintenanceClient()
          .statusMember(clientUrl(member))
          .get(PROBE_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Override
  public String version() throws Exception {
    return "etcd "
        + statusOf(0).getVersion()
        + (shortTimeouts ? ", Holdfast's timeouts" : ", v3lock by jetcd");
  }

  @Override
  public Clients open(int count) throws Exception {
    List<Integer> used =
        delays.isPresent() ? List.of(leader()) : IntStream.range(0, size()).boxed().toList();
    return new EtcdClients(Math.min(count, CONNECTIONS_MAX), used);
  }

  @Override
  public Access access() throws Exception {
    List<String> addresses =
        IntStream.range(0, size()).mapToObj(it -> Members.HOST + ":" + ports.get(it * 2)).toList();
    return Access.of(addresses, leader(), tls.map(ServerCertificate::certificate));
  }

  /** Revoking the lease releases the lock, and fails if the lease has expired. */
  @Override
  public void runOnNewClient(String lock, Duration wait, Job job) throws Exception {
    long deadline = System.nanoTime() + wait.toNanos();
    try (Client client = connect(IntStream.range(0, size()))) {
      Lease leases = client.getLeaseClient();
      long id = leases.grant(HOST_LEASE_SECONDS).get(wait.toNanos(), NANOSECONDS).getID();
      CloseableClient renewal = leases.keepAlive(id, Observers.observer(renewed -> {}));
      try (renewal) {
        client
            .getLockClient()
            .lock(ByteSequence.from(lock, StandardCharsets.UTF_8), id)
            .get(deadline - System.nanoTime(), NANOSECONDS);
        job.run();
        leases.revoke(id).get(wait.toNanos(), NANOSECONDS);
      }
    }
  }

  @Override
  public long term() throws Exception {
    awaitServing();
    return statusOf(0).getRaftTerm();
  }

  @Override
  public int leader() throws Exception {
    for (int member : members.alive()) {
      StatusResponse status = statusOf(member);
      if (status.getHeader().getMemberId() == status.getLeader()) {
        return member;
      }
    }
    throw new IllegalStateException("no etcd member leads");
  }

  @Override
  public DelayProxy proxy() {
    return delays.orElseGet(MemberProcesses.super::proxy);
  }

  @Override
  public void close() {
    members.close();
    delays.ifPresent(DelayProxy::close);
  }

  @Override
  public void kill(int member) throws InterruptedException {
    members.kill(member);
  }

  @Override
  public void restart(int member) throws IOException, InterruptedException {
    launch(member);
    awaitServing();
  }

  private final class EtcdClients implements Clients {
    private final List<Client> connections = new ArrayList<>();
    private final Map<Integer, EtcdDriver> drivers = new ConcurrentHashMap<>();

    EtcdClients(int count, List<Integer> used) {
      for (int i = 0; i < count; i++) {
        List<String> urls = new ArrayList<>(used.stream().map(Etcd.this::clientUrl).toList());
        Collections.rotate(urls, i);
        connections.add(Client.builder().endpoints(urls.toArray(new String[0])).build());
      }
    }

    /** Each client has a lease of its own: etcd takes clients with the same lease for one owner. */
    @Override
    public LockClient client(int number, String lock) {
      Client connection = connections.get(number % connections.size());
      EtcdDriver driver =
          drivers.computeIfAbsent(number, it -> EtcdDriver.plain(connection, LEASE));
      return DriverClient.fenced(driver, lock);
    }

    @Override
    public void close() {
      drivers.values().forEach(EtcdDriver::close);
      connections.forEach(Client::close);
    }
  }
}
