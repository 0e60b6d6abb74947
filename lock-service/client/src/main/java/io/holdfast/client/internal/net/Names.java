package io.holdfast.client.internal.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Looks host names up. While the name server fails or is slow, a name keeps its last addresses. The
 * JDK does not tell such a failure from a name that is gone. Any thread.
 */
final class Names {
  /** How long to wait for a lookup if the name's last addresses are known. */
  private static final long REFRESH_MILLIS_MAX = 100;

  /** For how long addresses are current, so that those of a slow name server can be. */
  private static final long CURRENT_NANOS = 5_000_000_000L;

  private static final Pattern LITERAL = Pattern.compile("[0-9.]+|.*:.*");

  /** The name server. */
  interface Lookup {
    InetAddress[] addressesOf(String host) throws UnknownHostException;
  }

  /**
   * The addresses of a name.
   *
   * @param current false if they are the last ones that it had
   */
  record Found(List<InetAddress> addresses, boolean current) {}

  private final Lookup lookup;
  private final Map<String, List<InetAddress>> known = new ConcurrentHashMap<>();

  /** When each name was looked up, unless its last lookup failed. */
  private final Map<String, Long> foundNanos = new ConcurrentHashMap<>();

  private final Map<String, CountDownLatch> running = new ConcurrentHashMap<>();

  Names(Lookup lookup) {
    this.lookup = lookup;
  }

  /** Begins to look up those names that are new, and forgets all others. */
  void expect(Set<String> hosts) {
    known.keySet().retainAll(hosts);
    foundNanos.keySet().retainAll(hosts);
    for (String host : hosts) {
      if (!known.containsKey(host) && !LITERAL.matcher(host).matches()) {
        lookUp(host);
      }
    }
  }

  /** Blocks. A lookup that ends too late serves the next call. */
  Found addressesOf(String host) throws UnknownHostException {
    if (LITERAL.matcher(host).matches()) {
      return new Found(List.of(lookup.addressesOf(host)), true);
    }
    List<InetAddress> last = known.get(host);
    try {
      long millis = last == null ? Long.MAX_VALUE : REFRESH_MILLIS_MAX;
      boolean unused = lookUp(host).await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    Long at = foundNanos.get(host);
    List<InetAddress> found = known.getOrDefault(host, last);
    if (found == null) {
      throw new UnknownHostException(host);
    }
    return new Found(found, at != null && System.nanoTime() - at < CURRENT_NANOS);
  }

  private CountDownLatch lookUp(String host) {
    CountDownLatch done = new CountDownLatch(1);
    CountDownLatch earlier = running.putIfAbsent(host, done);
    if (earlier != null) {
      return earlier;
    }
    Thread thread = new Thread(() -> ask(host, done), "holdfast-resolver");
    thread.setDaemon(true);
    thread.start();
    return done;
  }

  private void ask(String host, CountDownLatch done) {
    try {
      known.put(host, List.of(lookup.addressesOf(host)));
      foundNanos.put(host, System.nanoTime());
    } catch (UnknownHostException unknown) {
      // The last addresses stay, and without any the caller reports the name.
      foundNanos.remove(host);
    } finally {
      running.remove(host);
      done.countDown();
    }
  }
}
