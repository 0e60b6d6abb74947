package io.holdfast.server.gateway.connection;

import java.util.List;
import java.util.stream.Stream;

/** The client addresses that were the last to ask for health or metrics. Any thread. */
public final class Monitors {
  static final int ADDRESSES_MAX = 32;

  /** The latest first. */
  private volatile List<String> addresses = List.of();

  public synchronized void add(String address) {
    addresses =
        Stream.concat(Stream.of(address), addresses.stream())
            .distinct()
            .limit(ADDRESSES_MAX)
            .toList();
  }

  List<String> addresses() {
    return addresses;
  }
}
