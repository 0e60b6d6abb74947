package io.holdfast.server;

import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.config.PeerList;
import java.util.ArrayList;
import java.util.List;

/** Finds settings that work but let in more people than the operator may expect. */
final class OpenDoors {
  private OpenDoors() {}

  /** One sentence for each open door, with the keys that close it. */
  static List<String> in(Config config) {
    List<String> warnings = new ArrayList<>();
    PeerList.PeerAddress self =
        config.get(ConfigKeys.CLUSTER_PEERS).byId().get(config.get(ConfigKeys.PEER_ID));
    String clientHost = config.find(ConfigKeys.CLIENT_BIND_HOST).orElse(self.host());
    boolean clientsFromOutside = !Config.isLoopback(clientHost);
    boolean authenticated = config.get(ConfigKeys.AUTH_ENABLED);
    if (clientsFromOutside && authenticated && !config.get(ConfigKeys.TLS_ENABLED)) {
      warnings.add("bearer tokens are sent unencrypted to the client port; see tls.enabled");
    }
    if (config.get(ConfigKeys.PEER_TLS_ENABLED)) {
      if (config.find(ConfigKeys.PEER_TLS_ALLOWED_SUBJECTS).isEmpty()) {
        warnings.add(
            "any certificate from a CA in peer-tls.trust-store-file is accepted as a"
                + " peer's; see peer-tls.allowed-subjects");
      }
    } else if (config.get(ConfigKeys.PEER_TRUST_NETWORK)) {
      warnings.add(
          "anyone who can reach the peer port can act as a peer and perform any operation"
              + (authenticated ? " as any principal" : "")
              + "; see peer-tls.enabled");
    }
    return warnings;
  }
}
