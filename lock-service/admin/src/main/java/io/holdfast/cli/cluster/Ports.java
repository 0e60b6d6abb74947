package io.holdfast.cli.cluster;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses loopback TCP ports for servers that start later, and may restart.
 *
 * <p>While its server is down, a port looks free to everyone. So this process holds the UDP port of
 * the same number: that is a lock which other users of this class respect, which does not hinder
 * the server, and which the kernel releases when the process ends.
 */
public final class Ports {
  private static final int FIRST = 15_000;

  /** Linux gives ports from here on to outgoing connections, which respect no reservation. */
  private static final int FIRST_EPHEMERAL = 32_768;

  private static final int ATTEMPTS_MAX = 100;

  /** Beyond this the oldest reservation ends, so that a long series of clusters leaks nothing. */
  private static final int RESERVATIONS_MAX = 512;

  private static final Queue<DatagramSocket> reservations = new ArrayDeque<>();

  private Ports() {}

  /** A port that is free now, and that no other call returns, in this process or another. */
  public static int reserve() throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, FIRST_EPHEMERAL);
      if (tryReserve(port)) {
        return port;
      }
    }
    throw new BindException("no free port from " + FIRST + " to " + (FIRST_EPHEMERAL - 1));
  }

  /** Several different ports; see {@link #reserve()}. */
  public static List<Integer> reserve(int count) throws IOException {
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < count) {
      ports.add(reserve());
    }
    return List.copyOf(ports);
  }

  static synchronized boolean tryReserve(int port) throws IOException {
    DatagramSocket reservation;
    try {
      reservation = new DatagramSocket(port, InetAddress.getLoopbackAddress());
    } catch (BindException reserved) {
      return false;
    }
    // Only now: a probe occupies the port for a moment, which could fail its owner's restart.
    if (isTaken(port)) {
      reservation.close();
      return false;
    }
    reservations.add(reservation);
    if (reservations.size() > RESERVATIONS_MAX) {
      reservations.remove().close();
    }
    return true;
  }

  /** Whether a server could not listen there now. */
  static boolean isTaken(int port) {
    try {
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      return false;
    } catch (IOException e) {
      return true;
    }
  }
}
