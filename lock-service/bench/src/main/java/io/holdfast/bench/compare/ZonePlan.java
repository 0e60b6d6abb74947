package io.holdfast.bench.compare;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the part {@code zones} measures.
 *
 * @param peers the sizes of the clusters
 * @param delaysMicros each way; not empty
 * @param arrivals not empty
 */
record ZonePlan(
    List<Integer> peers, List<Long> delaysMicros, List<Load> arrivals, List<Load> pairs) {
  static final int PEERS_MIN = 3;
  static final int PEERS_MAX = 9;

  ZonePlan {
    peers = peers.stream().distinct().toList();
    // A leader adapts to a shorter delay at once, and to a slightly longer one only in seconds.
    delaysMicros = delaysMicros.stream().distinct().sorted(Comparator.reverseOrder()).toList();
  }

  /** In the order in which they run. The uneven ones come last, because they cost a member. */
  List<Network> networks() {
    List<Network> networks = new ArrayList<>(delaysMicros.stream().map(Network::even).toList());
    long far = delaysMicros.get(0);
    long near = delaysMicros.get(delaysMicros.size() - 1);
    if (near < far) {
      Stream.of(Network.Kind.UNEVEN, Network.Kind.NEAR_FAILING, Network.Kind.NEAR_FAILED)
          .forEach(kind -> networks.add(new Network(kind, far, near)));
    }
    return networks;
  }

  List<Load> loads() {
    return Stream.concat(arrivals.stream(), pairs.stream()).toList();
  }

  List<Load> loads(Network network) {
    return network.kind() == Network.Kind.EVEN ? loads() : arrivals.subList(0, 1);
  }
}
