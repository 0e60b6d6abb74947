package io.holdfast.server.gateway.access;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Holder;
import io.holdfast.api.Permission;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.command.LockName;
import io.holdfast.server.security.CurrentPrincipals;
import io.holdfast.server.security.Principal;
import io.holdfast.server.security.Principals;
import io.holdfast.service.settings.Authority;
import io.holdfast.service.settings.LeaseLoss;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Decides who a client is and whether it may do what it asks. Only the leader knows who opened a
 * session, so the leader decides whether the client may use it. The leader also checks requests
 * again that another peer let through. Any thread.
 */
public final class Gatekeeper implements Authority {
  private static final String BEARER = "Bearer ";
  private static final String EVERY_LOCK = "";

  private final Optional<CurrentPrincipals> principals;

  /**
   * @param principals who may use the service; empty if credentials are not needed
   */
  public Gatekeeper(Optional<CurrentPrincipals> principals) {
    this.principals = principals;
  }

  /** False if every client may do everything. */
  public boolean asks() {
    return principals.isPresent();
  }

  /**
   * The credentials that a client sent.
   *
   * @param tokenHash of its bearer token, or null when it sent none
   * @param certificateSubject of its certificate, or null when it showed none
   */
  public record Credentials(@Nullable String tokenHash, @Nullable String certificateSubject) {
    /**
     * @param session of the connection, or null where it has no TLS
     */
    public static Credentials of(@Nullable String token, @Nullable SSLSession session) {
      return new Credentials(token == null ? null : Principals.hash(token), subjectOf(session));
    }
  }

  /** Finds the principal by its token, or else by its certificate. */
  public Optional<Principal> identify(Credentials shown) {
    if (principals.isEmpty()) {
      return Optional.empty();
    }
    Principals current = principals.get().get();
    if (shown.tokenHash() != null) {
      return current.byTokenHash(shown.tokenHash());
    }
    return shown.certificateSubject() == null
        ? Optional.empty()
        : current.byCertificateSubject(shown.certificateSubject());
  }

  @Override
  public Reply.@Nullable Failed refusal(String principal, Request request) {
    return principals.isEmpty() ? null : refusal(named(principal), request);
  }

  @Override
  public boolean isAdministrator(String principal) {
    return principals.isPresent() && administratorOnly(named(principal)) == null;
  }

  @Override
  public void lockTaken(
      LockName lock, Holder holder, String principal, long index, boolean replayed) {
    AuditLog.lockTaken(lock, holder, principal, index, replayed);
  }

  @Override
  public void leasesLost(LeaseLoss loss) {
    AuditLog.leasesLost(loss);
  }

  @Override
  public void leasesOmitted(LeaseLoss.Omitted omitted) {
    AuditLog.leasesOmitted(omitted);
  }

  private @Nullable Principal named(String principal) {
    return principals.flatMap(current -> current.get().byName(principal)).orElse(null);
  }

  /**
   * The token of an Authorization header, or null when the header is missing or of another kind.
   */
  public static @Nullable String bearerToken(@Nullable String header) {
    if (header == null || !header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return null;
    }
    return header.substring(BEARER.length()).strip();
  }

  public static Reply.Failed unknown() {
    return Reply.Failed.of(
        ErrorCode.UNAUTHORIZED,
        "invalid credentials; send a bearer token or client certificate of a"
            + " configured principal");
  }

  /** Why the principal is no administrator of everything, or null when it is. */
  public Reply.@Nullable Failed administratorOnly(@Nullable Principal principal) {
    if (principals.isEmpty()) {
      return null;
    }
    return principal == null ? unknown() : everything(principal);
  }

  /** Why the principal may not do it, or null when it may. */
  public Reply.@Nullable Failed refusal(@Nullable Principal principal, Request request) {
    if (principals.isEmpty()) {
      return null;
    }
    if (principal == null) {
      return unknown();
    }
    Permission permission = request.op().permission();
    if (permission == null) {
      return null;
    }
    for (String name : request.locks()) {
      if (!principal.may(permission, name)) {
        return forbidden(principal, permission, "lock", name);
      }
    }
    if (!request.locks().isEmpty()) {
      return null;
    }
    String lock = request.lock();
    String prefix = request.prefix() == null ? EVERY_LOCK : request.prefix();
    if (principal.may(permission, lock == null ? prefix : lock)) {
      return null;
    }
    return lock == null
        ? forbidden(principal, permission, "prefix", prefix)
        : forbidden(principal, permission, "lock", lock);
  }

  public boolean mayRead(@Nullable Principal principal, String lock) {
    return principals.isEmpty() || (principal != null && principal.may(Permission.READ, lock));
  }

  private static Reply.@Nullable Failed everything(Principal principal) {
    return principal.may(Permission.ADMIN, EVERY_LOCK)
        ? null
        : forbidden(principal, Permission.ADMIN, "prefix", EVERY_LOCK);
  }

  private static Reply.Failed forbidden(
      Principal principal, Permission permission, String field, String value) {
    return Reply.Failed.of(
        ErrorCode.FORBIDDEN,
        field,
        value,
        "principal "
            + principal.name()
            + " has no "
            + permission.wireName()
            + " permission for "
            + (value.isEmpty() ? "every lock" : value)
            + "; an administrator can grant it in the principals file");
  }

  private static @Nullable String subjectOf(@Nullable SSLSession session) {
    if (session == null) {
      return null;
    }
    try {
      Certificate[] chain = session.getPeerCertificates();
      return chain.length > 0 && chain[0] instanceof X509Certificate certificate
          ? certificate.getSubjectX500Principal().getName()
          : null;
    } catch (SSLPeerUnverifiedException e) {
      // The client sent no certificate, and need not.
      return null;
    }
  }
}
