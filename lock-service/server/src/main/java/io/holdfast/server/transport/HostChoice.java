package io.holdfast.server.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the host of each connect to one peer. The peer's name comes first. DNS may return the
 * former address of a peer that moved for half a minute more, so the hints follow in turn until a
 * connection gets a response. Only the link's bundler thread calls {@link #next}.
 */
final class HostChoice {
  /** Without this pause, every heartbeat would cost both ends a new TLS handshake. */
  static final long WRONG_HOST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String name;
  private final List<Supplier<@Nullable InetAddress>> hints;
  private final Set<InetAddress> tried = new HashSet<>();
  private final Map<InetAddress, Long> wrongSinceNanos = new ConcurrentHashMap<>();
  private int nextHint;
  private volatile Set<InetAddress> named = Set.of();

  HostChoice(String name, List<Supplier<@Nullable InetAddress>> hints) {
    this.name = name;
    this.hints = hints;
    this.nextHint = hints.size();
  }

  /** Another peer or program has responded at this host. */
  void wrong(InetAddress host, long nowNanos) {
    wrongSinceNanos.put(host, nowNanos);
  }

  /**
   * @param responded whether the peer responded on the previous connection
   * @throws IOException if it is the name's turn, and the name is unknown or leads to a wrong host
   */
  InetAddress next(boolean responded, long nowNanos) throws IOException {
    wrongSinceNanos.values().removeIf(since -> nowNanos - since >= WRONG_HOST_PAUSE_NANOS);
    while (!responded && nextHint < hints.size()) {
      InetAddress hint = hints.get(nextHint++).get();
      if (hint != null && !wrongSinceNanos.containsKey(hint) && tried.add(hint)) {
        return hint;
      }
    }
    nextHint = 0;
    tried.clear();
    InetAddress resolved = resolve();
    if (wrongSinceNanos.containsKey(resolved)) {
      throw new ConnectException(resolved + " belongs to another peer or program");
    }
    tried.add(resolved);
    return resolved;
  }

  /** Returns the first host of the name. May wait for DNS. */
  InetAddress resolve() throws UnknownHostException {
    InetAddress[] all = InetAddress.getAllByName(name);
    named = Set.copyOf(List.of(all));
    return all[0];
  }

  /** The hosts that the name resolved to last. */
  Set<InetAddress> named() {
    return named;
  }
}
