package io.holdfast.bench.worker;

import io.holdfast.cli.cluster.ServerCertificate;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a system is started. A part asks for a trait only from the systems that implement it.
 *
 * @param settings further configuration of Holdfast's peers; other systems ignore it
 * @param jvmOptions further options for the JVMs of Holdfast's peers; other systems ignore them
 * @param link behind which one follower runs, if any
 */
public record Setup(
    int members,
    List<Trait> traits,
    List<String> settings,
    List<String> jvmOptions,
    @Nullable LinkShape link)
    implements Serializable {
  /** Three members with the system's defaults. */
  public static final Setup DEFAULT =
      new Setup(LockSystem.MEMBERS, List.of(), List.of(), List.of(), null);

  /** A certificate is valid for this name, and for {@link Members#HOST}. */
  public static final String CERTIFIED_NAME = "localhost";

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

  /** The rate per second and the delay of a link, each way. */
  public record LinkShape(int kilobits, int delayMillis) implements Serializable {}

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  public Setup with(Trait trait) {
    return new Setup(members, concat(traits, List.of(trait)), settings, jvmOptions, link);
  }

  public Setup withMembers(int count) {
    return new Setup(count, traits, settings, jvmOptions, link);
  }

  public Setup withSettings(String... more) {
    return new Setup(members, traits, concat(settings, List.of(more)), jvmOptions, link);
  }

  public Setup withJvmOptions(String... more) {
    return new Setup(members, traits, settings, concat(jvmOptions, List.of(more)), link);
  }

  public Setup over(LinkShape shape) {
    return new Setup(members, traits, settings, jvmOptions, shape);
  }

  /** Starts the proxy between the members, if they have one. */
  public Optional<DelayProxy> newProxy() throws IOException {
    return has(Trait.IN_ZONES) || has(Trait.DELAYED)
        ? Optional.of(new DelayProxy())
        : Optional.empty();
  }

  /** Writes a self-signed RSA 2048 certificate, if the members serve their clients over TLS. */
  public Optional<ServerCertificate> newCertificate(Path directory) throws Exception {
    if (!has(Trait.CLIENT_TLS)) {
      return Optional.empty();
    }
    String names = "san=dns:" + CERTIFIED_NAME + ",ip:" + Members.HOST;
    return Optional.of(
        ServerCertificate.create(
            directory, CERTIFIED_NAME, "-keyalg", "RSA", "-keysize", "2048", "-ext", names));
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
