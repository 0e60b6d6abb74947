package io.holdfast.server.transport;

import io.holdfast.raft.PeerId;
import java.nio.file.Path;
import java.util.Map;
import javax.security.auth.x500.X500Principal;

/**
 * The secrets of mutual TLS 1.3 between peers.
 *
 * @param keyStore PKCS #12 file with this peer's key and certificate
 * @param trustStore PKCS #12 file with the authorities that sign the peers' certificates
 * @param password of both files
 * @param subjects the subject of each peer's certificate; if empty, every certificate of those
 *     authorities is valid for every peer
 * @param trustsItself whether the trust store is meant to accept this peer's own certificate
 */
public record PeerTls(
    Path keyStore,
    Path trustStore,
    String password,
    Map<PeerId, X500Principal> subjects,
    boolean trustsItself) {
  /** Copies the map. */
  public PeerTls {
    subjects = Map.copyOf(subjects);
  }

  /** Leaves the password out. */
  @Override
  public String toString() {
    return "PeerTls[keyStore=" + keyStore + ", trustStore=" + trustStore + "]";
  }
}
