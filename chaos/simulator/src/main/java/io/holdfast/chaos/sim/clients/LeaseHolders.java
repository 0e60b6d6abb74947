package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.client.ClientListener;
import io.holdfast.client.Lease;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Java clients that each take a lock and keep it. Any loss fails the check {@value #CHECK}. */
public final class LeaseHolders {
  public static final String CHECK = "lease-kept";

  private final SimWorld world;
  private final Cluster cluster;
  private final Plan.Clients settings;
  private final List<ClientHost> hosts = new ArrayList<>();
  private int leases;

  public LeaseHolders(SimWorld world, Cluster cluster, Plan.Clients settings) {
    this.world = world;
    this.cluster = cluster;
    this.settings = settings;
  }

  /** Starts one more client, whose acquire must succeed. */
  public void add() {
    int number = hosts.size();
    RandomGenerator random = world.random().of("lease-holder", number);
    ClientHost host =
        new ClientHost(
            world,
            cluster.clientNetwork(),
            new ClientHost.Settings(
                number,
                cluster.endpoints(),
                Duration.ofMillis(settings.ttlMillis()),
                Duration.ofMillis(settings.requestTimeoutMillis()),
                new PeerClock(random.nextInt(1_000_000), 0)),
            random,
            new ClientListener() {});
    hosts.add(host);
    host.execute(() -> acquire(host));
  }

  private void acquire(ClientHost host) {
    var unused =
        host.client()
            .lock("held-" + host.number())
            .acquireAsync()
            .whenComplete(
                (lease, failure) -> {
                  if (failure == null) {
                    keep(host, lease);
                  } else {
                    world.violate(CHECK, "the acquire of " + host.name() + " fails: " + failure);
                  }
                });
  }

  private void keep(ClientHost host, Lease lease) {
    leases++;
    lease.onLost(reason -> world.violate(CHECK, host.name() + " loses " + lease + ": " + reason));
  }

  public int leases() {
    return leases;
  }

  /** Whether each client has got its lease. */
  public boolean allHold() {
    return leases == hosts.size();
  }

  /** Ends the threads of all clients. The run is over. */
  public void exit() {
    hosts.forEach(ClientHost::exit);
  }
}
