package io.holdfast.server.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The single node of {@code holdfast server --development}. */
public final class DevelopmentNode {
  /** To be logged at each start. */
  public static final String WARNING =
      "this is a single node FOR DEVELOPMENT ONLY: it has no replicas, by default no"
          + " authentication and no TLS, and a second one grants the same locks";

  /**
   * Its data has a directory of its own below {@code data.dir}, so that it is never taken for a
   * configured peer's data, or the reverse.
   */
  public static final String NAME = "development";

  private static final String PEERS = "1=localhost:7800:7070";

  private static final Map<ConfigKey<?>, String> DEFAULTS =
      Map.of(
          ConfigKeys.CLUSTER_ID, NAME,
          ConfigKeys.CLUSTER_PEERS, PEERS,
          ConfigKeys.PEER_ID, "1",
          ConfigKeys.CLUSTER_AUTO_INIT, "true",
          ConfigKeys.AUTH_ENABLED, "false");

  private DevelopmentNode() {}

  /**
   * These sources, with the defaults and the data directory of the development node.
   *
   * @throws ConfigException if they are invalid, or configure a cluster
   */
  public static ConfigSources of(ConfigSources given) throws ConfigException {
    Map<String, String> environment = new HashMap<>(given.environment());
    DEFAULTS.forEach(
        (key, value) -> environment.putIfAbsent(ConfigSources.defaultName(key), value));
    Config config = Config.load(new ConfigSources(given.file(), environment, given.flags()));
    if (!config.get(ConfigKeys.CLUSTER_PEERS).equals(PeerList.parse(PEERS))) {
      throw new ConfigException(
          List.of(
              new ConfigProblem(
                  ConfigKeys.CLUSTER_PEERS.name(),
                  config.sourceOf(ConfigKeys.CLUSTER_PEERS),
                  "cluster.peers is set, but --development runs a single node; remove one of them")));
    }
    List<String> flags = new ArrayList<>(given.flags());
    flags.add("data.dir=" + config.get(ConfigKeys.DATA_DIR).resolve(NAME));
    return new ConfigSources(given.file(), environment, flags);
  }
}
