package io.holdfast.service.events;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.Skip;
import io.holdfast.service.call.Call;
import io.holdfast.service.settings.Authority;
import java.util.List;
import java.util.Objects;

/**
 * Removes from a refusal everything that its principal may not read: the holders of a lock, and the
 * names of other locks in a deadlock.
 */
final class Redaction {
  private static final String WAITS_FOR = " waits for ";

  private final Authority authority;

  Redaction(Authority authority) {
    this.authority = authority;
  }

  Reply of(Call call, Reply reply) {
    String principal = call.principal();
    if (principal.isEmpty()) {
      return reply;
    }
    if (reply instanceof Reply.Busy busy && !mayRead(principal, busy.lock())) {
      return new Reply.Busy(busy.lock(), List.of(), busy.session(), busy.repeated());
    }
    if (reply instanceof Reply.Skipped it && !mayRead(principal, it.lock())) {
      return new Reply.Skipped(it.lock(), anonymous(it.skip()), it.session(), it.repeated());
    }
    if (reply instanceof Reply.WaitCancelled it && it.skip() != null) {
      // The request names no lock, so nothing shows that the principal may read it.
      return new Reply.WaitCancelled(
          it.outcome(), it.grants(), it.index(), it.held(), null, anonymous(it.skip()));
    }
    if (reply instanceof Reply.Failed failed) {
      if (failed.error() == ErrorCode.NOT_HOLDER && !mayRead(principal, lockOf(call.request()))) {
        return new Reply.Failed(
            failed.error(),
            "the lock is not held by this session under that token",
            failed.field(),
            failed.value(),
            failed.leader(),
            List.of());
      }
      if (failed.error() == ErrorCode.DEADLOCK) {
        List<String> cycle = failed.cycle().stream().map(link -> link(principal, link)).toList();
        return new Reply.Failed(
            failed.error(),
            failed.message(),
            failed.field(),
            failed.value(),
            failed.leader(),
            cycle,
            failed.cycleWaitMillis());
      }
    }
    return reply;
  }

  static Skip anonymous(Skip skip) {
    return skip.run() == null ? skip : skip.by(skip.run().anonymous());
  }

  /** The name of a lock may itself look like the words before it, so every reading counts. */
  private String link(String principal, String link) {
    for (int at = link.indexOf(WAITS_FOR); at >= 0; at = link.indexOf(WAITS_FOR, at + 1)) {
      if (!mayRead(principal, link.substring(at + WAITS_FOR.length()))) {
        return "a session waits for a lock that " + principal + " may not read";
      }
    }
    return link;
  }

  private static String lockOf(Request request) {
    return Objects.requireNonNullElse(request.lock(), "");
  }

  /** Whether a principal may learn who holds the lock; always true without a principal. */
  boolean mayRead(String principal, String lock) {
    return principal.isEmpty()
        || authority.refusal(principal, new Request.GetLock(lock, true)) == null;
  }
}
