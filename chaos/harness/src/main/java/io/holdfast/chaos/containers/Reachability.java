package io.holdfast.chaos.containers;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;

/**
 * Finds out whether this process can connect to a container's own address. It cannot if the engine
 * is rootless, remote or in a virtual machine, or if this process runs in a container itself.
 */
final class Reachability {
  private static final int CONNECT_MILLIS_MAX = 5_000;

  private Reachability() {}

  /** Tries one connection to an address in a /24 network; nobody has to listen there yet. */
  static boolean reaches(String address, int port) throws IOException {
    String network = address.substring(0, address.lastIndexOf('.') + 1);
    // Without an interface in that network, the attempt would go to some other machine.
    if (NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .noneMatch(own -> own.getHostAddress().startsWith(network))) {
      return false;
    }
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS_MAX);
      return true;
    } catch (ConnectException refusedByTheContainer) {
      return true;
    } catch (IOException unanswered) {
      return false;
    }
  }
}
