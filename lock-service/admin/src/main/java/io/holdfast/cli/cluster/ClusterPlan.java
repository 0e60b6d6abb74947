package io.holdfast.cli.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The addresses and folders of the peers of a local cluster.
 *
 * @param directory holds one folder per peer: its configuration, its data and its log
 * @param settings further configuration for every peer, as {@code key = value} lines
 * @param secrets empty for a cluster without TLS and principals
 */
public record ClusterPlan(
    String clusterId,
    Path directory,
    List<PeerPlan> peers,
    List<String> settings,
    Optional<ClusterSecrets> secrets) {

  /** The address every local peer binds and is reached at. */
  static final String HOST = "127.0.0.1";

  /**
   * With this environment variable set to {@code true}, a throwaway peer bootstraps by itself. A
   * build without {@code cluster.auto-init} ignores the variable, whereas it would refuse the key.
   */
  public static final String AUTO_INIT = "DEFAULT_HOLDFAST_CLUSTER_AUTO_INIT";

  /**
   * One peer's place.
   *
   * @param id 1 or more
   */
  public record PeerPlan(int id, int peerPort, int clientPort, Path directory) {
    public String clientAddress() {
      return HOST + ":" + clientPort;
    }

    public Path configurationFile() {
      return directory.resolve("holdfast.properties");
    }

    public Path logFile() {
      return directory.resolve("peer.log");
    }

    public Path dataDirectory() {
      return directory.resolve("data");
    }
  }

  /** Peers 1 to {@code count} on consecutive ports. */
  public static ClusterPlan consecutive(
      String clusterId, Path directory, int count, int firstPeerPort, int firstClientPort) {
    List<PeerPlan> peers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Path folder = directory.resolve("peer-" + (i + 1));
      peers.add(new PeerPlan(i + 1, firstPeerPort + i, firstClientPort + i, folder));
    }
    return new ClusterPlan(clusterId, directory, List.copyOf(peers), List.of(), Optional.empty());
  }

  /** Peers 1 to {@code count} on {@linkplain Ports reserved ports}. */
  public static ClusterPlan onFreePorts(String clusterId, Path directory, int count)
      throws IOException {
    List<PeerPlan> peers = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      Path folder = directory.resolve("peer-" + id);
      peers.add(new PeerPlan(id, Ports.reserve(), Ports.reserve(), folder));
    }
    return new ClusterPlan(clusterId, directory, List.copyOf(peers), List.of(), Optional.empty());
  }

  /** The same plan with further configuration lines for every peer. */
  public ClusterPlan with(List<String> moreSettings) {
    List<String> all = new ArrayList<>(settings);
    all.addAll(moreSettings);
    return new ClusterPlan(clusterId, directory, peers, List.copyOf(all), secrets);
  }

  /** The same plan with TLS on both ports and principals, whose files it generates. */
  public ClusterPlan secured() throws IOException {
    ClusterSecrets generated =
        ClusterSecrets.generate(directory, Collections.nCopies(peers.size(), HOST));
    return new ClusterPlan(clusterId, directory, peers, settings, Optional.of(generated));
  }

  public List<String> clientAddresses() {
    return peers.stream().map(PeerPlan::clientAddress).toList();
  }

  public PeerPlan peer(int id) {
    return peers.get(id - 1);
  }

  /** The ports of the plan that another process listens on. */
  public List<Integer> takenPorts() {
    List<Integer> taken = new ArrayList<>();
    for (PeerPlan peer : peers) {
      for (int port : new int[] {peer.peerPort(), peer.clientPort()}) {
        if (Ports.isTaken(port)) {
          taken.add(port);
        }
      }
    }
    return taken;
  }

  /** Creates a peer's folder and writes its configuration file, unless that is up to date. */
  public void writeConfiguration(PeerPlan peer) throws IOException {
    Files.createDirectories(peer.directory());
    Path file = peer.configurationFile();
    String text = configurationOf(peer);
    if (secrets.isPresent()) {
      secrets.get().certify(peer.id(), HOST);
      text = String.join("\n", secrets.get().lines(peer.id())) + "\n" + text;
    }
    if (!Files.exists(file) || !Files.readString(file).equals(text)) {
      Files.writeString(file, text);
    }
  }

  /** The text of one peer's configuration file, without the keys of its secrets. */
  public String configurationOf(PeerPlan peer) {
    String members =
        peers.stream()
            .map(p -> p.id() + "=" + HOST + ":" + p.peerPort() + ":" + p.clientPort())
            .collect(Collectors.joining(","));
    List<String> lines = new ArrayList<>();
    lines.add("cluster.id = " + clusterId);
    lines.add("cluster.peers = " + members);
    lines.add("peer.id = " + peer.id());
    lines.add("data.dir = " + peer.dataDirectory());
    lines.addAll(settings);
    return String.join("\n", lines) + "\n";
  }
}
