package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.Listeners;
import io.holdfast.chaos.hosts.ProcessTable.Entry;
import io.holdfast.chaos.hosts.ProcessTable.Server;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentMap;

/**
 * Recognizes the server of one peer by its listening sockets. Thread-safe.
 *
 * @param ports those of the peer, for clients and for other peers
 * @param owners by process and socket, the peer that has it; shared by the whole cluster
 */
record ServerSockets(int peer, List<Integer> ports, ConcurrentMap<String, Integer> owners) {
  /**
   * Whether the processes listen on one of the ports. A socket that their parent has too does not
   * count, because one of its other workers may serve it; init serves none.
   *
   * @throws IOException also if they are the server of another peer
   */
  boolean belongTo(Server server, Shell shell) throws IOException, InterruptedException {
    Entry main = server.main();
    List<String> own = new ArrayList<>(held(server.identities(), shell));
    if (!own.isEmpty() && main.parent() > 1) {
      own.removeAll(held(Integer.toString(main.parent()), shell));
    }
    for (String socket : own) {
      Integer other = owners.putIfAbsent(main.identity() + " " + socket, peer);
      if (other != null && other != peer) {
        throw new IOException(
            "on %s, the command 'find' matches %s for the peers %d and %d; use {{peer}} in it"
                .formatted(shell.where(), main, other, peer));
      }
    }
    return !own.isEmpty();
  }

  private List<String> held(String processes, Shell shell)
      throws IOException, InterruptedException {
    return shell
        .run("listing the server's listening sockets", Listeners.held(ports, processes))
        .lines()
        .filter(it -> it.startsWith("socket:["))
        .toList();
  }
}
