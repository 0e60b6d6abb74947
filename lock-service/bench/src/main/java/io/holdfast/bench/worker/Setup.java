package io.holdfast.bench.worker;

import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a system is started. A part asks for a trait only from the systems that implement it.
 *
 * @param settings further configuration of Holdfast's peers; other systems ignore it
 * @param jvmOptions further options for the JVMs of Holdfast's peers; other systems ignore them
 */
public record Setup(int members, List<Trait> traits, List<String> settings, List<String> jvmOptions)
    implements Serializable {
  /** Three members with the system's defaults. */
  public static final Setup DEFAULT =
      new Setup(LockSystem.MEMBERS, List.of(), List.of(), List.of());

  /** A departure from a system's defaults. */
  public enum Trait {
    /** A {@link DelayProxy} between the members adds no delay yet, and clients use the leader. */
    IN_ZONES,
    /** A {@link DelayProxy} between Holdfast's peers adds 1 ms each way. */
    DELAYED,
    /** A rival has Holdfast's heartbeat interval and shortest election timeout. */
    SHORT_TIMEOUTS,
    /** The members serve new clients over TLS. */
    CLIENT_TLS,
    /** Holdfast has TLS on both ports and principals, as an installation has them. */
    SECURED
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  public Setup with(Trait trait) {
    return new Setup(members, concat(traits, List.of(trait)), settings, jvmOptions);
  }

  public Setup withMembers(int count) {
    return new Setup(count, traits, settings, jvmOptions);
  }

  public Setup withSettings(String... more) {
    return new Setup(members, traits, concat(settings, List.of(more)), jvmOptions);
  }

  public Setup withJvmOptions(String... more) {
    return new Setup(members, traits, settings, concat(jvmOptions, List.of(more)));
  }

  /** Starts the proxy between the members, if they have one. */
  public Optional<DelayProxy> newProxy() throws IOException {
    return has(Trait.IN_ZONES) || has(Trait.DELAYED)
        ? Optional.of(new DelayProxy())
        : Optional.empty();
  }

  /** Writes the certificate for {@link Trait#CLIENT_TLS}, if the members need one. */
  public Optional<ServerCertificate> newCertificate(Path directory)
      throws IOException, InterruptedException, GeneralSecurityException {
    return has(Trait.CLIENT_TLS)
        ? Optional.of(ServerCertificate.create(directory))
        : Optional.empty();
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
