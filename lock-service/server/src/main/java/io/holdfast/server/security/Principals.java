package io.holdfast.server.security;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All principals, found by credential. Only the SHA-256 of each token is stored. So the file does
 * not reveal a token, and neither does the time of a look-up. Immutable.
 */
public final class Principals {
  private final Map<String, Principal> byTokenHash;
  private final Map<String, Principal> byCertificateSubject;
  private final Map<String, Principal> byName = new HashMap<>();

  Principals(Map<String, Principal> byTokenHash, Map<String, Principal> byCertificateSubject) {
    this.byTokenHash = new HashMap<>(byTokenHash);
    this.byCertificateSubject = new HashMap<>(byCertificateSubject);
    byTokenHash.values().forEach(principal -> byName.put(principal.name(), principal));
    byCertificateSubject.values().forEach(principal -> byName.put(principal.name(), principal));
  }

  /**
   * The principal with that bearer token.
   *
   * @param hash the token's {@link #hash}
   */
  public Optional<Principal> byTokenHash(String hash) {
    return Optional.ofNullable(byTokenHash.get(hash));
  }

  /** The principal of that name. */
  public Optional<Principal> byName(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /**
   * The principal with a client certificate of that subject.
   *
   * @param subject the distinguished name as RFC 2253 writes it
   */
  public Optional<Principal> byCertificateSubject(String subject) {
    return Optional.ofNullable(byCertificateSubject.get(subject));
  }

  /** The SHA-256 of a token's UTF-8, in lower-case hexadecimal digits. */
  public static String hash(String token) {
    return Hashing.sha256().hashString(token, StandardCharsets.UTF_8).toString();
  }

  /** The names of all principals, for tests and listings. */
  List<String> names() {
    return byName.keySet().stream().sorted().toList();
  }
}
