package io.holdfast.server.transport;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adopts a key that a reload has refused only because this peer does not trust it, once another
 * peer refuses the key in use and accepts that one. Both are tried on connections of their own, so
 * no link is disturbed. Used by one thread, which may wait for the network.
 */
final class KeyTrial {
  static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Logger log = LoggerFactory.getLogger(JGroupsTransport.class);
  private static final int GREETING_BYTES_MAX = 64 << 10;

  private enum Outcome {
    ANSWERED,
    REFUSED,
    UNKNOWN
  }

  private final PeerCertificates certificates;
  private final LinkWatch watch;
  private final LinkTiming timing;
  private final Map<PeerLink, Long> triedAtNanos = new WeakHashMap<>();

  KeyTrial(PeerCertificates certificates, LinkWatch watch, LinkTiming timing) {
    this.certificates = certificates;
    this.watch = watch;
    this.timing = timing;
  }

  void check(PeerLink link) {
    DialedAddress refusedAt = link.takeRefusal();
    Optional<PeerCertificates.Secured> waiting = certificates.waiting();
    Long tried = triedAtNanos.get(link);
    if (waiting.isEmpty() || (tried != null && System.nanoTime() - tried < PAUSE_NANOS)) {
      return;
    }
    DialedAddress address = refusedAt != null ? refusedAt : oneWayAddress(link);
    if (address == null) {
      return;
    }
    if (ping(address, certificates.context()) == Outcome.REFUSED
        && ping(address, waiting.get().context()) == Outcome.ANSWERED
        && certificates.adopt(waiting.get())) {
      log.info("{} refuses the previous key and accepts the new one, which is now in use", link);
    }
    triedAtNanos.put(link, System.nanoTime());
  }

  /** This peer's connection may predate the refusal, so that only the other's fails. */
  private @Nullable DialedAddress oneWayAddress(PeerLink link) {
    return link.contact()
        .filter(contact -> watch.reach(link.peer(), link.openedAtNanos()) == Reach.PARTIAL)
        .map(contact -> new DialedAddress(link, contact.host(), link.address().getPort()))
        .orElse(null);
  }

  private Outcome ping(DialedAddress address, SSLContext context) {
    try (Socket plain = new Socket()) {
      plain.connect(address.getSocketAddress(), timing.connectMillis());
      plain.setSoTimeout((int) TimeUnit.NANOSECONDS.toMillis(timing.handshakeNanos()));
      return ping(address.link(), PeerCertificates.secure(plain, context));
    } catch (IOException unreachable) {
      return Outcome.UNKNOWN;
    }
  }

  private Outcome ping(PeerLink link, SSLSocket tls) {
    try (tls) {
      tls.startHandshake();
      certificates.require(tls, link.peer());
      tls.getOutputStream().write(new byte[Integer.BYTES]); // the length of an empty packet
      DataInputStream in = new DataInputStream(tls.getInputStream());
      int length = in.readInt();
      return length > 0 && length <= GREETING_BYTES_MAX && watch.isFrom(link, in.readNBytes(length))
          ? Outcome.ANSWERED
          : Outcome.UNKNOWN;
    } catch (SocketTimeoutException slow) {
      return Outcome.UNKNOWN;
    } catch (IOException e) {
      return Outcome.REFUSED; // It shows as various errors, even after the handshake.
    }
  }
}
