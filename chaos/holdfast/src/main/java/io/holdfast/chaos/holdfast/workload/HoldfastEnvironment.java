package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.workload.Environment;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.HoldfastClient;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** An environment with Holdfast's own clients, for workloads that need more than a lock driver. */
public interface HoldfastEnvironment extends Environment {
  /** The environment of a workload, extended by real clients unless it has its own. */
  static HoldfastEnvironment of(WorkloadContext context) {
    return context.environment() instanceof HoldfastEnvironment own
        ? own
        : new RealClients(context.environment());
  }

  /** A client with the timeouts of the workload's load. */
  static TestClient newClient(WorkloadContext context, String name) {
    return of(context).newClient(context.options(name, context.load().sessionTtl()));
  }

  /** A client of the cluster, with its own connection and sessions. */
  TestClient newClient(ClientOptions options);

  /**
   * Sends plain HTTP requests to the cluster.
   *
   * @return empty if there is no HTTP, as in a simulation
   */
  Optional<HttpCaller> http();

  /**
   * Lets a workload block, as applications do.
   *
   * @return empty if there is only one thread, as in a simulation
   */
  default Optional<Threads> threads() {
    return Optional.empty();
  }

  /** Threads, and clients that belong to no environment. For any thread. */
  interface Threads {
    /** Runs something that may block, in a new thread. */
    Thread start(String name, Runnable work);

    /** A client with the executors of an application. The workload closes it. */
    HoldfastClient newClient(UnaryOperator<ClientBuilder> options);
  }

  @Override
  default LockDriver newDriver(ClientOptions options) {
    return new JavaLocks(newClient(options));
  }

  @Override
  default Set<Capability> capabilities() {
    return JavaLocks.FACTORY.capabilities();
  }

  @Override
  default boolean isDefinite(Throwable failure) {
    return JavaLocks.isDefinite(failure);
  }
}
