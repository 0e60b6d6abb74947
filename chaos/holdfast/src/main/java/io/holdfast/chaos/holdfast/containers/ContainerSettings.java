package io.holdfast.chaos.holdfast.containers;

import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.server.config.ConfigKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/** The configuration of Holdfast peers in containers. */
public final class ContainerSettings {
  /** The port for clients. */
  public static final int CLIENT_PORT = 7070;

  /** The id of the cluster until it is restored from a backup. */
  public static final String CLUSTER_ID = "chaos";

  static final int PEER_PORT = 7800;
  static final String JVM_OPTIONS = "-Xmx192m -XX:TieredStopAtLevel=1";

  /** Timers for a busy machine, and frequent snapshots. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "raft.heartbeat-millis", "100",
          "raft.election-timeout-min-millis", "800",
          "raft.election-timeout-max-millis", "1600",
          "snapshot.log-entries", "2000",
          "snapshot.entries-kept", "200");

  private ContainerSettings() {}

  /** As {@code KEY=VALUE}: Holdfast's own default for each key that containers change. */
  public static List<String> shippedDefaults() {
    return ConfigKeys.ALL.stream()
        .filter(key -> DEFAULTS.containsKey(key.name()))
        .map(key -> key.name() + "=" + key.defaultText().orElseThrow())
        .toList();
  }

  /** The harness's configuration keys, overridden by the user's. */
  static Map<String, String> configuration(Map<String, String> settings) {
    Map<String, String> keys = new TreeMap<>(DEFAULTS);
    keys.putAll(settings);
    return keys;
  }

  /**
   * The arguments of {@code holdfast} that start a peer.
   *
   * @param members the member id at each place
   */
  public static List<String> command(
      SystemUnderTest.Peer peer, String clusterId, List<Integer> members) {
    return command(peer, clusterId, members, place -> PEER_PORT);
  }

  /**
   * @param peerPorts the port for peers at each place
   */
  static List<String> command(
      SystemUnderTest.Peer peer,
      String clusterId,
      List<Integer> members,
      IntUnaryOperator peerPorts) {
    int member = members.get(peer.number() - 1);
    List<String> peers = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      int port = peerPorts.applyAsInt(i + 1);
      peers.add("%s=%s:%s:%s".formatted(members.get(i), peer.hosts().get(i), port, CLIENT_PORT));
    }
    Map<String, String> keys = configuration(peer.settings());
    keys.put("cluster.id", clusterId);
    keys.putIfAbsent("cluster.auto-init", "true");
    keys.putIfAbsent("auth.enabled", "false");
    if (!"true".equals(keys.get("peer-tls.enabled"))) {
      keys.put("peer.trust-network", "true");
    }
    keys.put("cluster.peers", String.join(",", peers));
    keys.put("peer.id", Integer.toString(member));
    // The top folder of a file system contains lost+found, and a peer needs an empty folder.
    keys.put("data.dir", "/data/peer-" + member);
    if (member > members.size()) {
      keys.put("cluster.join", "true");
    }
    List<String> arguments = new ArrayList<>(List.of("server"));
    keys.forEach((key, value) -> arguments.addAll(List.of("--set", key + "=" + value)));
    return arguments;
  }
}
