package io.holdfast.chaos.holdfast.cluster;

import io.holdfast.cli.cluster.ClusterSecrets;
import io.holdfast.cli.http.ClientAccess;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.HoldfastClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The CA and the token for each client address of the secured clusters that this process runs. The
 * harness gives probes, workloads and faults only addresses, so they look up the rest here. They
 * all act as the operator, because some workloads force releases. For any thread.
 */
public final class Keychain {
  private static final Map<String, ClientAccess> BY_ADDRESS = new ConcurrentHashMap<>();

  private Keychain() {}

  /** The cluster calls {@link #remove} when it closes. */
  public static void add(List<String> addresses, ClusterSecrets secrets) {
    addresses.forEach(address -> BY_ADDRESS.put(address, secrets.operator()));
  }

  /** Frees a cluster's addresses for another one. */
  public static void remove(ClusterSecrets secrets) {
    BY_ADDRESS.values().removeIf(secrets.operator()::equals);
  }

  /** Plain unless the address is that of a secured cluster. */
  public static ClientAccess of(String address) {
    return BY_ADDRESS.getOrDefault(address, ClientAccess.PLAIN);
  }

  /** A Java client of these peers of one cluster. */
  public static ClientBuilder clientOf(List<String> addresses) {
    ClientBuilder builder = HoldfastClient.builder().endpoints(addresses.toArray(String[]::new));
    ClientAccess access = of(addresses.get(0));
    access.tls().ifPresent(builder::tls);
    access.token().ifPresent(builder::bearerToken);
    return builder;
  }
}
