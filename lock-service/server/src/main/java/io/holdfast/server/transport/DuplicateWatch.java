package io.holdfast.server.transport;

import io.holdfast.server.transport.TransportMetrics.Duplicate;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While two processes have the identity of one link's peer, logs that, and has the link dial the
 * stored address. Otherwise a connection to the copy could last, and the original never greet. Used
 * by one thread, which may wait for DNS.
 */
final class DuplicateWatch {
  private static final Logger log = LoggerFactory.getLogger(JGroupsTransport.class);
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The greeting that decides between two processes comes a moment after their proof. */
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final PeerLink link;
  private final HostChoice hosts;
  private Optional<Duplicate> known = Optional.empty();
  private Set<InetAddress> dialed = Set.of();
  private boolean warned;
  private long warnAtNanos;

  DuplicateWatch(PeerLink link, HostChoice hosts) {
    this.link = link;
    this.hosts = hosts;
  }

  void check(Consumer<PeerConnection> closer) {
    Optional<Duplicate> found = link.duplicate();
    long now = System.nanoTime();
    if (!found.equals(known)) {
      known = found;
      dialed = Set.of();
      warnAtNanos = now + SETTLE_NANOS;
    }
    if (found.isEmpty()) {
      if (warned) {
        log.info("no second process of {} is heard any more", link.peer());
      }
      warned = false;
      return;
    }
    if (now - warnAtNanos >= 0) {
      warn(found.get());
      dialed = warned ? Set.of() : dialed; // The stored address may respond by now.
      warned = true;
      warnAtNanos = now + REPEAT_NANOS;
    }
    dialStoredAddress(closer);
  }

  private void dialStoredAddress(Consumer<PeerConnection> closer) {
    try {
      hosts.resolve();
    } catch (IOException unknownName) {
      return; // Its former hosts stay valid.
    }
    Optional<Greeting.Contact> contact = link.contact();
    if (contact.isPresent() && !hosts.named().equals(dialed)) {
      dialed = hosts.named();
      if (!dialed.contains(contact.get().host())) {
        Optional.ofNullable(link.detach()).ifPresent(closer);
      }
    }
  }

  private void warn(Duplicate duplicate) {
    if (duplicate.ignored()) {
      log.error(
          "two processes run as {}: one at its stored address {}, and a copy that connects from"
              + " {} and is ignored. It gives up its store identity once a majority of the voters"
              + " ignores it. Next step: stop the copy, or, if the peer has moved, run"
              + " 'holdfast member move' with the addresses that it listens on",
          link.peer(),
          duplicate.address(),
          duplicate.otherAddress());
    } else {
      log.error(
          "two processes run as {}: one connects from {}, and one from {}. Neither is ignored"
              + " until exactly one responds at its stored address {}. Next step: stop the copy",
          link.peer(),
          duplicate.address(),
          duplicate.otherAddress(),
          link.address());
    }
  }
}
