package io.holdfast.chaos.holdfast.containers;

import io.holdfast.chaos.containers.ContainerCluster;
import io.holdfast.chaos.containers.ContainerNemesis;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Targets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A rollout in which peers get other addresses while their names stay stale. All but the leader
 * restart elsewhere, and then the leader is killed, so the others must have found each other.
 *
 * <p>The configured address of a peer stands for its stale name. Address translation in each peer's
 * network decides who responds at an address, and from which address a peer's connections come.
 * Clients are not affected.
 */
final class StaleNames {
  private static final String NAME = "stale-names";
  private static final long READY_MILLIS_MAX = 60_000;

  /** A peer stays ready for 5 s after its last read. */
  private static final long READY_OUTDATED_MILLIS = 6_000;

  /** Last bytes of addresses that no container has. */
  private static final int FIRST_UNUSED_HOST = 200;

  private static final int NOBODY_HOST = 250;

  /** Chains of the table nat: configured addresses that are stale, new addresses, and sources. */
  private static final String STALE = "CHAOS-STALE";

  private static final String MOVED = "CHAOS-MOVED";
  private static final String SOURCE = "CHAOS-SOURCE";

  /** Where the peers restart. */
  private enum Change {
    NEW("new addresses"),
    REUSED("addresses that the previous one left"),
    SWAPPED("each other's addresses");

    private final String description;

    Change(String description) {
      this.description = description;
    }
  }

  private final HoldfastContainers cluster;

  /** The address at which the others see each peer. */
  private final Map<Integer, String> seenAt = new TreeMap<>();

  private StaleNames(HoldfastContainers cluster) {
    this.cluster = cluster;
    cluster.peers().forEach(peer -> seenAt.put(peer, configured(peer)));
  }

  static Nemesis nemesis() {
    return new ContainerNemesis(
            NAME,
            Scope.CLUSTER,
            "Restarts the followers at new, reused or swapped addresses while their names stay stale,"
                + " then kills the leader: the others must serve.",
            StaleNames::whyNot,
            StaleNames::attack)
        .sparingServers();
  }

  private static Optional<String> whyNot(ContainerCluster cluster) {
    if (cluster.peers().size() < 3) {
      return Optional.of("it needs at least 3 peers");
    }
    String rule = " INPUT -s 127.0.0.9 -j SNAT --to 127.0.0.8";
    try {
      cluster.containers(1).inNetwork(nat("-A" + rule) + nat("-D" + rule));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of("the kernel cannot translate addresses: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("the check of the kernel was interrupted");
    }
  }

  private static Made attack(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Change change = Change.values()[choices.nextInt(Change.values().length)];
    List<Integer> followers = new ArrayList<>(Targets.shuffled(cluster.peers(), choices));
    int leader = Readiness.leader(cluster);
    followers.remove(Integer.valueOf(leader));
    StaleNames names = new StaleNames(HoldfastContainers.of(cluster));
    return new Made(
        "restarted peers %s at %s behind stale names, then killed peer %s"
            .formatted(followers, change.description, leader),
        Made.Proof.now(NAME, () -> names.make(change, followers, leader)),
        names::heal);
  }

  private String make(Change change, List<Integer> followers, int leader)
      throws NemesisException, IOException, InterruptedException {
    int first = followers.get(0);
    String left = configured(first);
    if (change == Change.SWAPPED) {
      cluster.stop(first);
      seenAt.remove(first);
    } else {
      restartAt(first, unused(FIRST_UNUSED_HOST + first));
    }
    for (int peer : followers.subList(1, followers.size())) {
      restartAt(peer, change == Change.NEW ? unused(FIRST_UNUSED_HOST + peer) : left);
      left = configured(peer);
    }
    if (change == Change.SWAPPED) {
      restartAt(first, left);
    }
    cluster.kill(leader);
    TimeUnit.MILLISECONDS.sleep(READY_OUTDATED_MILLIS);
    long misled = 0;
    for (int peer : followers) {
      awaitReady(peer, "without peer " + leader);
      misled += connectsToStaleAddresses(peer);
    }
    if (misled == 0) {
      throw new NemesisException("no peer connected to a stale address");
    }
    return "%s connects went to stale addresses, and peers %s serve without peer %s"
        .formatted(misled, followers, leader);
  }

  private void restartAt(int peer, String host)
      throws NemesisException, IOException, InterruptedException {
    cluster.stop(peer);
    seenAt.put(peer, host);
    translate();
    cluster.start(peer);
    awaitReady(peer, "at " + host);
  }

  private void awaitReady(int peer, String how) throws NemesisException, InterruptedException {
    if (!Readiness.await(cluster, peer, READY_MILLIS_MAX)) {
      throw new NemesisException(
          "peer %s was not ready %s within %s s".formatted(peer, how, READY_MILLIS_MAX / 1_000));
    }
  }

  /** Applies {@link #seenAt} to new connections. */
  private void translate() throws IOException, InterruptedException {
    StringBuilder script = new StringBuilder();
    script.append(emptyChain(STALE, "OUTPUT"));
    script.append(emptyChain(MOVED, "OUTPUT"));
    script.append(emptyChain(SOURCE, "INPUT"));
    for (int peer : cluster.peers()) {
      String own = configured(peer);
      String seen = seenAt.get(peer);
      if (!seenAt.containsValue(own)) {
        script.append(rule(STALE, "-d " + own, "DNAT --to " + unused(NOBODY_HOST)));
      }
      if (seen != null && !seen.equals(own)) {
        boolean reused = cluster.peers().stream().anyMatch(it -> configured(it).equals(seen));
        String target = "DNAT --to " + cluster.peerAddress(peer);
        script.append(rule(reused ? STALE : MOVED, "-d " + seen, target));
        script.append(rule(SOURCE, "-s " + own, "SNAT --to " + seen));
      }
    }
    for (int peer : cluster.peers()) {
      cluster.containers(peer).inNetwork(script.toString());
    }
  }

  private static String emptyChain(String chain, String hook) {
    return "iptables -w -t nat -F %s 2>/dev/null || {\n%s%s}\n"
        .formatted(chain, nat("-N " + chain), nat("-A " + hook + " -j " + chain));
  }

  private static String rule(String chain, String match, String target) {
    return nat(
        "-A %s %s -p tcp ! --dport %s -j %s"
            .formatted(chain, match, ContainerSettings.CLIENT_PORT, target));
  }

  private static String nat(String arguments) {
    return "iptables -w -t nat " + arguments + "\n";
  }

  /** A rule of the table nat counts only the first packet of each connection. */
  private long connectsToStaleAddresses(int peer) throws IOException, InterruptedException {
    return cluster
        .containers(peer)
        .inNetwork(nat("-nvxL " + STALE))
        .lines()
        .skip(2)
        .mapToLong(line -> Long.parseLong(line.strip().split("\\s+", -1)[0]))
        .sum();
  }

  private String configured(int peer) {
    String address = cluster.peerAddress(peer);
    return address.substring(0, address.lastIndexOf(':'));
  }

  private String unused(int lastByte) {
    String any = configured(1);
    return any.substring(0, any.lastIndexOf('.') + 1) + lastByte;
  }

  private void heal() throws IOException, InterruptedException {
    cluster.peers().forEach(peer -> seenAt.put(peer, configured(peer)));
    translate();
    cluster.startStopped();
  }
}
