package io.holdfast.chaos.clients;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Scope;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The faults that hit one client process: that of the contended holds' holders, if there is one.
 */
public enum ClientFault {
  KILL("client-kill", "Kills one client process with SIGKILL and restarts it."),
  PAUSE(
      "client-pause",
      "Stops one client process with SIGSTOP: after it resumes, it must not treat an"
          + " expired lease as valid."),
  PARTITION(
      "client-partition",
      "Blocks all traffic between one client process and the peers: its leases must end"
          + " before the service grants the locks to others."),
  SPLIT(
      "client-split",
      "Blocks the traffic between one client process and some of the peers, while it reaches the"
          + " others.");

  private static final long SILENCE_MILLIS = 200;
  private static final long TRAFFIC_MILLIS_MAX = 10_000;
  private static final long LOOK_MILLIS = 50;

  private final String faultName;
  private final String description;

  ClientFault(String faultName, String description) {
    this.faultName = faultName;
    this.description = description;
  }

  /** All of them. */
  public static List<ClientFault> all() {
    return List.of(values());
  }

  /** As in {@code --faults}. */
  public String faultName() {
    return faultName;
  }

  /** One sentence: what it does. */
  public String description() {
    return description;
  }

  Nemesis on(
      Supplier<List<ClientHost>> targets, ClientProcesses.Access access, boolean freesLocks) {
    return new Aimed(this, targets, access.dialect() != null, freesLocks);
  }

  private record Aimed(
      ClientFault fault, Supplier<List<ClientHost>> targets, boolean relayed, boolean freesLocks)
      implements Nemesis {
    @Override
    public String name() {
      return fault.faultName;
    }

    @Override
    public String description() {
      return fault.description;
    }

    @Override
    public Scope scope() {
      return Scope.CLIENTS;
    }

    @Override
    public Optional<String> unsupportedWhy(ClusterUnderTest cluster) {
      if (fault == KILL && !freesLocks) {
        return Optional.of(
            "without the promise 'leases' or 'connections', a killed client keeps its locks");
      }
      if (fault == SPLIT && cluster.peers().size() < 2) {
        return Optional.of("it needs at least 2 peers; use client-partition");
      }
      return (fault == PARTITION || fault == SPLIT) && !relayed
          ? Optional.of("the clients connect directly, without a relay that could be cut")
          : Optional.empty();
    }

    @Override
    public boolean canAffect(ClusterUnderTest cluster) {
      return fault != SPLIT || cluster.peers().size() > 1;
    }

    @Override
    public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
        throws IOException, InterruptedException {
      List<ClientHost> used = targets.get();
      if (used.isEmpty()) {
        throw new IOException("no workload of this run has clients in client processes");
      }
      ClientHost host = used.get(choices.nextInt(used.size()));
      return switch (fault) {
        case KILL -> kill(host);
        case PAUSE -> pause(host);
        case PARTITION -> partition(host);
        case SPLIT -> ClientSplit.of(host, cluster, choices);
      };
    }
  }

  private static Made kill(ClientHost host) {
    DriverProcess process = host.process();
    process.close();
    return new Made(
        "killed " + host,
        () -> {
          if (process.isAlive()) {
            throw new NemesisException(host + " still runs after SIGKILL");
          }
          return "the kernel shows the process as gone";
        },
        host::start);
  }

  private static Made pause(ClientHost host) throws IOException, InterruptedException {
    DriverProcess process = host.process();
    process.pause();
    return new Made("paused " + host, () -> silence(host, process), process::resume);
  }

  private static String silence(ClientHost host, DriverProcess process)
      throws NemesisException, InterruptedException {
    try {
      process
          .call(DriverProcess.request("remaining").put("lease", 0))
          .answer()
          .get(SILENCE_MILLIS, TimeUnit.MILLISECONDS);
      throw new NemesisException(host + " still responds after SIGSTOP");
    } catch (ExecutionException failed) {
      throw new NemesisException(host + " is not paused: " + failed.getMessage());
    } catch (TimeoutException silent) {
      return "the process exists and does not respond";
    }
  }

  private static Made partition(ClientHost host) {
    Gate network = host.network();
    long before = network.stopped();
    network.shut();
    long cutNanos = System.nanoTime();
    return new Made(
        "cut " + host + " from all peers",
        () -> {
          for (long waited = 0; network.stopped() == before; waited += LOOK_MILLIS) {
            if (waited > TRAFFIC_MILLIS_MAX) {
              throw new NemesisException(
                  "no traffic of %s was blocked by the partition; the driver must connect to client.endpoints, and to no other address"
                      .formatted(host));
            }
            Thread.sleep(LOOK_MILLIS);
          }
          if (host.wasServedAfter(cutNanos)) {
            throw new NemesisException(
                host
                    + " acquired a lock during the partition: it connects to addresses that it was not given");
          }
          return (network.stopped() - before) + " transfers were blocked by the partition";
        },
        network::open);
  }
}
