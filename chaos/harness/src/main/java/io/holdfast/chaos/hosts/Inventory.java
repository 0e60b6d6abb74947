package io.holdfast.chaos.hosts;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a descriptor says about existing machines. Every command is ready for a shell.
 *
 * @param hosts in the order of their peers' numbers
 * @param peerPorts the only ports that a partition blocks
 * @param directory in which local commands start
 * @param timeout of each command
 */
public record Inventory(
    List<Host> hosts,
    List<Integer> peerPorts,
    List<OwnFault> faults,
    Path directory,
    Duration timeout) {
  /**
   * The machine of one peer.
   *
   * @param address the source address of its packets to other peers
   * @param endpoint {@code host:port} for clients
   * @param shell a local command that starts a shell there, which reads standard input
   */
  public record Host(
      String name,
      String address,
      String endpoint,
      Optional<String> shell,
      Optional<Service> service,
      Optional<Logs> logs) {}

  /** How to control the server on a host; {@code find} prints its process id. */
  public record Service(String find, String start, String stop) {}

  /** A command that prints a peer's log. */
  public record Logs(boolean onHost, String command) {}

  /**
   * A fault of the descriptor's own.
   *
   * @param commands for each peer
   * @param endsServers whether a server may end because of it; empty if the descriptor does not say
   */
  public record OwnFault(
      String name, boolean onHost, List<Commands> commands, Optional<Boolean> endsServers) {

    /** Whether it matters which peer is drawn. */
    boolean hitsOnePeer() {
      return onHost || commands.stream().distinct().count() > 1;
    }
  }

  /** The steps of an {@link OwnFault}. */
  public record Commands(String begin, String verify, String end) {}

  Host host(int peer) {
    return hosts.get(peer - 1);
  }
}
