package io.holdfast.server.transport;

import static io.holdfast.fixtures.Identity.PASSWORD;

import io.holdfast.fixtures.Identity;
import io.holdfast.raft.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.jgroups.util.SocketFactory;

/** TLS settings for "peer", which the trust store vouches for, and for "stranger". */
public final class TestPeerTls {
  private static final List<String> FILES =
      List.of(
          "peer.p12",
          "peer.pem",
          "peer.key",
          "stranger.p12",
          "stranger.pem",
          "stranger.key",
          "trust.p12");
  private static final Map<String, byte[]> CONTENTS = new HashMap<>();

  private TestPeerTls() {}

  /** Writes the same keys at each call, because keytool takes a second for each new one. */
  public static synchronized void create(Path directory)
      throws IOException, InterruptedException, GeneralSecurityException {
    if (CONTENTS.isEmpty()) {
      Identity.create(directory, "peer").writeTrustStore(directory.resolve("trust.p12"));
      Identity.create(directory, "stranger");
      for (String file : FILES) {
        CONTENTS.put(file, Files.readAllBytes(directory.resolve(file)));
      }
    } else {
      for (String file : FILES) {
        Files.write(directory.resolve(file), CONTENTS.get(file), StandardOpenOption.CREATE_NEW);
      }
    }
  }

  /** The settings of a peer that uses them. */
  public static List<String> flags(Path directory) {
    return List.of(
        "peer-tls.enabled=true",
        "peer-tls.key-store-file=" + directory.resolve("peer.p12"),
        "peer-tls.trust-store-file=" + directory.resolve("trust.p12"),
        "peer-tls.store-password=" + PASSWORD);
  }

  /** Makes connections as a peer. */
  public static SocketFactory sockets(Path directory) throws GeneralSecurityException, IOException {
    return new PeerCertificates(at(directory, "peer")).sockets();
  }

  static PeerTls at(Path directory, String owner) {
    return at(directory, owner, Map.of());
  }

  static PeerTls at(Path directory, String owner, Map<PeerId, String> subjects) {
    Map<PeerId, X500Principal> named = new HashMap<>();
    subjects.forEach((peer, subject) -> named.put(peer, new X500Principal(subject)));
    return new PeerTls(
        directory.resolve(owner + ".p12"), directory.resolve("trust.p12"), PASSWORD, named, true);
  }
}
