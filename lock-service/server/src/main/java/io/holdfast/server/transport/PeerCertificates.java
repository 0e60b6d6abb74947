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
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;

/**
 * This peer's certificate, and the check of the other peers' certificates. With {@link
 * PeerTls#subjects} each certificate belongs to one peer id, and other certificates of the same
 * authority are refused. Any thread.
 */
final class PeerCertificates {
  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final PeerTls files;
  private final Map<Address, SSLSocket> incoming = new ConcurrentHashMap<>();
  private volatile SSLContext context;
  private volatile long expirySeconds;

  /**
   * @throws IOException if the files cannot be read
   */
  PeerCertificates(PeerTls files) throws GeneralSecurityException, IOException {
    this.files = files;
    this.context = read(files);
  }

  /**
   * Reads the files again. New connections use them; existing ones go on.
   *
   * @throws IOException if the files cannot be read; the old certificates stay
   */
  void reload() throws GeneralSecurityException, IOException {
    context = read(files);
  }

  /** When this peer's certificate chain or a trusted CA expires; see {@link CertificateExpiry}. */
  long expirySeconds() {
    return expirySeconds;
  }

  private SSLContext read(PeerTls files) throws GeneralSecurityException, IOException {
    char[] password = files.password().toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    KeyStore own = store(files.keyStore(), password);
    keys.init(own, password);
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(store(files.trustStore(), password));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
    expirySeconds = CertificateExpiry.of(own, trusted.getTrustManagers());
    return context;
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
    return failure instanceof FileSystemException
        ? "it cannot be opened"
        : "it is not a PKCS #12 store; convert PEM files with 'openssl pkcs12 -export'";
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
    return new org.jgroups.util.DefaultSocketFactory(context.getSocketFactory(), new Listening()) {
      @Override
      public Socket createSocket(String service) {
        return new TurnTakingSocket();
      }
    };
  }

  /** Puts TLS over an outgoing connection. */
  SSLSocket secure(Socket plain) throws IOException {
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
      Socket plain = super.accept();
      SSLSocket secured =
          (SSLSocket) context.getSocketFactory().createSocket(plain, (InputStream) null, true);
      secured.setUseClientMode(false);
      secured.setNeedClientAuth(true);
      secured.setEnabledProtocols(PROTOCOLS);
      if (incoming.size() > ConnectionEvents.INCOMING_MAX) {
        incoming.values().removeIf(SSLSocket::isClosed); // Those that ended before a first byte.
      }
      incoming.put(new IpAddress((InetSocketAddress) plain.getRemoteSocketAddress()), secured);
      return secured;
    }
  }
}
