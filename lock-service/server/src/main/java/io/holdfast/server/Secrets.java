package io.holdfast.server;

import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigKey;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.gateway.Gateway;
import io.holdfast.server.peer.Peer;
import io.holdfast.server.security.CurrentPrincipals;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of principals, certificates and authorities, read again while the peer runs, on request
 * and when one of them has changed. Any thread.
 */
final class Secrets {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.server");
  private static final List<ConfigKey<Path>> FILES =
      List.of(
          ConfigKeys.AUTH_PRINCIPALS_FILE,
          ConfigKeys.TLS_CERTIFICATE_FILE,
          ConfigKeys.TLS_KEY_FILE,
          ConfigKeys.TLS_CLIENT_CA_FILE,
          ConfigKeys.PEER_TLS_KEY_STORE_FILE,
          ConfigKeys.PEER_TLS_TRUST_STORE_FILE);

  /** A certificate may become valid while its file stays the same. */
  private static final int LOOKS_PER_CHECK = 10;

  private final Config config;
  private final List<Secret> secrets;
  private final Runnable reopenAudit;
  private Map<Path, FileStamp> stamps = Map.of();
  private long looks;

  Secrets(
      Config config,
      Optional<CurrentPrincipals> principals,
      Gateway gateway,
      Peer peer,
      Runnable reopenAudit) {
    this.config = config;
    this.secrets =
        List.of(
            new Secret(
                "auth",
                principals.isPresent() ? principals.get()::reload : () -> {},
                Optional::empty),
            new Secret("tls", gateway::reloadCertificates, gateway::certificateFlaw),
            new Secret("peer-tls", peer::reloadCertificates, peer::certificateFlaw));
    this.reopenAudit = reopenAudit;
    this.stamps = stamps();
  }

  /** For each group of keys, whether a file is refused or what is in use has a flaw. */
  Map<String, BooleanSupplier> failing() {
    return secrets.stream().collect(Collectors.toMap(it -> it.name, it -> it::isFailing));
  }

  /** Called once a second. Reads everything again if a file has changed since the last look. */
  synchronized void reloadIfChanged() {
    if (!stamps().equals(stamps)) {
      reload();
    } else if (looks++ % LOOKS_PER_CHECK == 0) {
      for (Secret secret : secrets) {
        boolean isDue = looks == 1 || secret.isFailing();
        if (secret.refusal != null && secret.read(false)) {
          LOG.info("the files of {}.* that were refused are now in effect", secret.name);
        }
        if (isDue) {
          secret.check();
        }
      }
    }
  }

  /**
   * Reads everything again. If a file cannot be used, the log says why and its old content stays in
   * force.
   */
  synchronized void reload() {
    stamps = stamps();
    boolean all = true;
    for (Secret secret : secrets) {
      all &= secret.read(true);
      secret.check();
    }
    reopenAudit.run();
    if (all) {
      LOG.info("reloaded principals, certificates and CAs");
    }
  }

  private interface Reading {
    void read() throws Exception;
  }

  private static final class Secret {
    private final String name;
    private final Reading reading;
    private final Callable<Optional<String>> flawInUse;
    private volatile @Nullable String refusal;
    private volatile @Nullable String flaw;

    Secret(String name, Reading reading, Callable<Optional<String>> flawInUse) {
      this.name = name;
      this.reading = reading;
      this.flawInUse = flawInUse;
    }

    boolean isFailing() {
      return refusal != null || flaw != null;
    }

    /** Returns whether all files took effect. */
    boolean read(boolean logsRepeats) {
      try {
        reading.read();
        refusal = null;
        return true;
      } catch (Exception e) {
        String why = String.valueOf(e.getMessage());
        if (logsRepeats || !why.equals(refusal)) {
          LOG.error("reload failed; the previous configuration stays in effect: {}", why);
        }
        refusal = why;
        return false;
      }
    }

    void check() {
      String found;
      try {
        found = flawInUse.call().orElse(null);
      } catch (Exception e) {
        found = "the files of " + name + ".* cannot be checked: " + e;
      }
      if (found != null && !found.equals(flaw)) {
        LOG.warn("{}", found);
      }
      flaw = found;
    }
  }

  private Map<Path, FileStamp> stamps() {
    Map<Path, FileStamp> found = new HashMap<>();
    for (ConfigKey<Path> key : FILES) {
      config
          .find(key)
          .ifPresent(
              file ->
                  found.put(
                      file, FileStamp.of(file, stamps.getOrDefault(file, FileStamp.MISSING))));
    }
    return found;
  }
}
