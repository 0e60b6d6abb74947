package io.holdfast.server.config;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds a peer that would listen on loopback by accident. Without a bind host it binds what its own
 * name resolves to, and Debian and Ubuntu map the name of a machine to 127.0.1.1.
 */
public final class OwnAddress {
  private OwnAddress() {}

  /**
   * Resolves the peer's own name, and those of the others if it is a loopback address. May block.
   *
   * @return a warning if only this machine will reach one of the ports
   * @throws ConfigException if no other peer could reach this one
   */
  public static Optional<String> check(Config config) throws ConfigException {
    return check(config, OwnAddress::resolve);
  }

  static Optional<String> check(Config config, Function<String, Optional<InetAddress>> resolver)
      throws ConfigException {
    int id = config.get(ConfigKeys.PEER_ID);
    PeerList peers = config.get(ConfigKeys.CLUSTER_PEERS);
    String host = Objects.requireNonNull(peers.byId().get(id)).host();
    List<ConfigKey<String>> unset =
        Stream.of(ConfigKeys.PEER_BIND_HOST, ConfigKeys.CLIENT_BIND_HOST)
            .filter(key -> config.find(key).isEmpty())
            .toList();
    if (unset.isEmpty() || Config.isLoopback(host)) {
      return Optional.empty();
    }
    Optional<InetAddress> loopback = resolver.apply(host).filter(InetAddress::isLoopbackAddress);
    if (loopback.isEmpty()) {
      return Optional.empty();
    }
    String message =
        "this peer's name "
            + host
            + " resolves to the loopback address "
            + loopback.get().getHostAddress()
            + ", which other machines cannot reach; correct /etc/hosts, or set "
            + unset.stream().map(ConfigKey::name).collect(Collectors.joining(" and "))
            + " to an address of this machine or to 0.0.0.0";
    boolean isolated =
        unset.contains(ConfigKeys.PEER_BIND_HOST)
            && peers.byId().size() > 1
            && peers.byId().entrySet().stream()
                .filter(peer -> peer.getKey() != id)
                .flatMap(peer -> resolver.apply(peer.getValue().host()).stream())
                .noneMatch(OwnAddress::isOfThisMachine);
    if (isolated) {
      ConfigKey<?> key = ConfigKeys.CLUSTER_PEERS;
      throw new ConfigException(
          List.of(
              new ConfigProblem(key.name(), config.sourceOf(key), key.name() + ": " + message)));
    }
    return Optional.of(message);
  }

  private static Optional<InetAddress> resolve(String host) {
    try {
      return Optional.of(InetAddress.getAllByName(host)[0]); // the one that a socket binds
    } catch (UnknownHostException unknown) {
      return Optional.empty();
    }
  }

  private static boolean isOfThisMachine(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException unknown) {
      return true; // Refuse only what is known not to work.
    }
  }
}
