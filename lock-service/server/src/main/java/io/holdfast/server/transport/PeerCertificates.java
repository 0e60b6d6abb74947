package io.holdfast.server.transport;

import io.holdfast.raft.PeerId;
import io.holdfast.server.config.ForeignSyntax;
import io.holdfast.server.security.CertificateExpiry;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.UnrecoverableKeyException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * This peer's certificate, and the check of the other peers' certificates. With {@link
 * PeerTls#subjects} each certificate belongs to one peer id, and other certificates of the same
 * authority are refused. Any thread.
 */
final class PeerCertificates {
  static final String PROTOCOL = "TLSv1.3";

  private final PeerTls files;
  private final Map<Address, SSLSocket> incoming = new ConcurrentHashMap<>();
  private volatile Secured inUse;
  private volatile @Nullable Secured waiting;

  /** A key with the trust that was current when it was read. */
  record Secured(PeerKey key, Trust trust, SSLContext context, long expirySeconds) {
    static Secured of(PeerKey key, Trust trust) throws GeneralSecurityException {
      TrustManager[] managers = trust.managers();
      return new Secured(key, trust, key.context(managers), key.expirySeconds(managers));
    }
  }

  record Trust(X509TrustManager manager) {
    TrustManager[] managers() {
      return new TrustManager[] {manager};
    }
  }

  /**
   * @throws IOException if the files cannot be read
   */
  PeerCertificates(PeerTls files) throws GeneralSecurityException, IOException {
    this.files = files;
    this.inUse = Secured.of(readKey(), readTrust());
  }

  /**
   * Reads the files again. New connections use them; existing ones go on. A trust store with any
   * certificate takes effect, so that trust can always be withdrawn. A key takes effect unless the
   * one in use works better. If it merely is not trusted here, it waits for a {@link KeyTrial}.
   *
   * @throws IOException if a file was refused; the other one is in effect
   */
  synchronized void reload(PeerId self) throws GeneralSecurityException, IOException {
    List<String> refusals = new ArrayList<>();
    Trust trust = inUse.trust();
    try {
      trust = requireCertificate(readTrust());
    } catch (IOException | GeneralSecurityException e) {
      refusals.add(e.getMessage());
    }
    PeerKey key = inUse.key();
    Secured untrusted = null;
    try {
      PeerKey next = readKey();
      PeerKey.Trial tried = trial(next, trust, self);
      if (tried.flaw() == null || tried.rank().compareTo(trial(key, trust, self).rank()) >= 0) {
        key = next;
      } else {
        refusals.add(refusal(tried));
        untrusted = tried.othersMayAccept() ? Secured.of(next, trust) : null;
      }
    } catch (IOException | GeneralSecurityException e) {
      refusals.add(e.getMessage());
    }
    inUse = Secured.of(key, trust);
    waiting = untrusted;
    if (!refusals.isEmpty()) {
      throw new IOException(String.join("; ", refusals));
    }
  }

  /** Why the other peers may refuse the key that is in use. */
  Optional<String> flaw(PeerId self) throws GeneralSecurityException {
    Secured current = inUse;
    return Optional.ofNullable(trial(current.key(), current.trust(), self).flaw())
        .map(why -> "the key in use from " + files.keyStore() + " may be refused: " + why);
  }

  private PeerKey.Trial trial(PeerKey key, Trust trust, PeerId self)
      throws GeneralSecurityException {
    return key.tryWith(
        files.trustsItself() ? trust.managers() : key.itself(), files.subjects().get(self));
  }

  private String refusal(PeerKey.Trial tried) {
    String advice =
        tried.othersMayAccept()
            ? "; if only the other peers are to trust it, set peer-tls.trusts-itself = false"
            : "";
    return files.keyStore() + " cannot be used: " + tried.flaw() + advice;
  }

  SSLContext context() {
    return inUse.context();
  }

  Optional<Secured> waiting() {
    return Optional.ofNullable(waiting);
  }

  /** Takes the waiting key, and returns true, unless a reload has withdrawn the one tried. */
  synchronized boolean adopt(Secured tried) {
    Secured next = waiting;
    if (next == null || !next.key().certificates().equals(tried.key().certificates())) {
      return false;
    }
    inUse = next;
    waiting = null;
    return true;
  }

  private Trust requireCertificate(Trust trust) throws IOException {
    if (trust.manager().getAcceptedIssuers().length > 0) {
      return trust;
    }
    throw new IOException(
        files.trustStore()
            + " cannot be used: Java finds no trusted certificate in it; add them with 'keytool"
            + " -importcert'");
  }

  /** When this peer's certificate chain or a trusted CA expires; see {@link CertificateExpiry}. */
  long expirySeconds() {
    return inUse.expirySeconds();
  }

  private PeerKey readKey() throws GeneralSecurityException, IOException {
    char[] password = files.password().toCharArray();
    return new PeerKey(store(files.keyStore(), password), password);
  }

  private Trust readTrust() throws GeneralSecurityException, IOException {
    return new Trust(PeerKey.trusting(store(files.trustStore(), files.password().toCharArray())));
  }

  private static KeyStore store(Path file, char[] password)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream bytes = Files.newInputStream(file)) {
      store.load(bytes, password);
    } catch (IOException e) {
      throw new IOException(file + " cannot be used: " + causeOf(e, password), e);
    }
    return store;
  }

  private static String causeOf(IOException failure, char[] password) {
    if (failure.getCause() instanceof UnrecoverableKeyException) {
      return "peer-tls.store-password is wrong"
          + ForeignSyntax.in(new String(password))
              .map(syntax -> "; " + syntax.explanation())
              .orElse("");
    }
    if (failure.getCause() instanceof NoSuchAlgorithmException missing) {
      return "Java %d lacks an algorithm that protects it, such as PBMAC1 (%s); export it again without PBMAC1, or choose cert-manager's profile Modern2023"
          .formatted(Runtime.version().feature(), missing.getMessage());
    }
    return failure instanceof FileSystemException
        ? "it cannot be opened"
        : "it is incomplete, or not a PKCS #12 store; convert a PEM key with 'openssl pkcs12 -export', and import CAs with 'keytool -importcert'";
  }

  /** Whether the certificate at the other end of an incoming connection is any peer's. */
  boolean isPeer(Address source) {
    return files.subjects().isEmpty()
        || files.subjects().keySet().stream().anyMatch(peer -> mayBe(source, peer));
  }

  /** Whether the other end of an incoming connection may speak for a peer. */
  boolean mayBe(Address source, PeerId peer) {
    SSLSocket socket = incoming.get(source);
    return files.subjects().isEmpty() || (socket != null && isCertified(socket, peer));
  }

  /**
   * Ends an outgoing connection that reached another program than the peer it was meant for.
   *
   * @throws SSLPeerUnverifiedException if the certificate is not that peer's
   */
  void require(SSLSocket socket, PeerId peer) throws SSLPeerUnverifiedException {
    if (!files.subjects().isEmpty() && !isCertified(socket, peer)) {
      throw new SSLPeerUnverifiedException(
          "the certificate at the address of " + peer + " is not that of " + peer);
    }
  }

  private boolean isCertified(SSLSocket socket, PeerId peer) {
    X500Principal subject = files.subjects().get(peer);
    try {
      return subject != null && subject.equals(socket.getSession().getPeerPrincipal());
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }

  /** An incoming connection ended. */
  void closed(Address source) {
    incoming.remove(source);
  }

  /** Incoming sockets have the current certificates. Outgoing ones get them by {@link #secure}. */
  org.jgroups.util.SocketFactory sockets() {
    return new org.jgroups.util.DefaultSocketFactory(
        inUse.context().getSocketFactory(), new Listening()) {
      @Override
      public Socket createSocket(String service) throws IOException {
        return SocketChannel.open().socket();
      }
    };
  }

  /** Puts TLS over an outgoing connection. */
  static SSLSocket secure(Socket plain, SSLContext context) throws IOException {
    String host = ((InetSocketAddress) plain.getRemoteSocketAddress()).getHostString();
    return (SSLSocket) context.getSocketFactory().createSocket(plain, host, plain.getPort(), true);
  }

  private final class Listening extends ServerSocketFactory {
    @Override
    public ServerSocket createServerSocket() throws IOException {
      return new SecuredServerSocket();
    }

    @Override
    public ServerSocket createServerSocket(int port) throws IOException {
      return createServerSocket(port, 0);
    }

    @Override
    public ServerSocket createServerSocket(int port, int backlog) throws IOException {
      return bound(new InetSocketAddress(port), backlog);
    }

    @Override
    public ServerSocket createServerSocket(int port, int backlog, InetAddress local)
        throws IOException {
      return bound(new InetSocketAddress(local, port), backlog);
    }

    private ServerSocket bound(InetSocketAddress address, int backlog) throws IOException {
      ServerSocket socket = createServerSocket();
      socket.bind(address, backlog);
      return socket;
    }
  }

  /** Puts TLS over each connection it accepts; the handshake comes with the first byte read. */
  private final class SecuredServerSocket extends ServerSocket {
    SecuredServerSocket() throws IOException {}

    @Override
    public Socket accept() throws IOException {
      Socket plain;
      try {
        plain = super.accept();
      } catch (IOException e) {
        // JGroups retries at once, which without a free file descriptor would occupy a core.
        LockSupport.parkNanos(isClosed() ? 0 : LastingSelector.PAUSE_NANOS);
        throw e;
      }
      SSLSocket secured =
          (SSLSocket)
              inUse.context().getSocketFactory().createSocket(plain, (InputStream) null, true);
      secured.setUseClientMode(false);
      secured.setNeedClientAuth(true);
      secured.setEnabledProtocols(new String[] {PROTOCOL});
      if (incoming.size() > ConnectionEvents.INCOMING_MAX) {
        incoming.values().removeIf(SSLSocket::isClosed); // Those that ended before a first byte.
      }
      incoming.put(new IpAddress((InetSocketAddress) plain.getRemoteSocketAddress()), secured);
      return secured;
    }
  }
}
