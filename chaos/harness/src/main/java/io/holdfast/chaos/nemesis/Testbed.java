package io.holdfast.chaos.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A kind of place where a cluster can run, with its faults. */
public interface Testbed {
  /** Name as in {@code --on}. */
  String name();

  /** Why it cannot be used on this machine; empty when it can. */
  Optional<String> unavailableWhy();

  /** Every fault it knows, including those that this machine does not support. */
  List<Nemesis> nemeses();

  /**
   * A cluster that does not run yet.
   *
   * @param peers the number of peers, 3 or 5
   * @param work an empty folder for the cluster's files; removed after the run
   * @param settings further configuration of the peers, as {@code key = value} lines
   */
  ClusterUnderTest create(int peers, Path work, List<String> settings)
      throws IOException, InterruptedException;

  /**
   * The same, with faulty peers.
   *
   * @param archive a jar that every peer loads before the real classes
   * @throws UnsupportedOperationException if its peers cannot be given other classes
   */
  default Testbed withPlanted(Path archive) {
    throw new UnsupportedOperationException(name() + " does not support planted bugs");
  }

  /**
   * The same, with peers that begin with another program, and one fault: their upgrade.
   *
   * @param former archive of that program's classes
   * @throws UnsupportedOperationException if its peers cannot be given other classes
   */
  default Testbed upgradingFrom(Path former) {
    throw new UnsupportedOperationException(name() + " does not support upgrades");
  }

  /**
   * The same, with TLS between peers and for clients, and with authentication.
   *
   * @throws UnsupportedOperationException if it cannot configure its peers that way
   */
  default Testbed secured() {
    throw new UnsupportedOperationException(name() + " has no secured configuration");
  }

  /** Why {@link #secured} runs cannot start on this machine, although others can. */
  default Optional<String> securedUnavailableWhy() {
    return Optional.empty();
  }

  /** Parses lines of the form {@code key = value}. */
  static Map<String, String> keys(List<String> settings) {
    Map<String, String> keys = new TreeMap<>();
    for (String line : settings) {
      int equals = line.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("'" + line + "' is not of the form key = value");
      }
      keys.put(line.substring(0, equals).strip(), line.substring(equals + 1).strip());
    }
    return keys;
  }
}
