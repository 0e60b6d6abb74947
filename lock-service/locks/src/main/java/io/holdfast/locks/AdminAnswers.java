package io.holdfast.locks;

import io.holdfast.locks.command.CommandResult;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Answers to administrative requests by nonce, oldest first, in a window of bounded length. */
final class AdminAnswers {
  /** One remembered answer. */
  record AdminAnswer(String nonce, CommandResult result) {}

  private final Map<String, AdminAnswer> byNonce = new LinkedHashMap<>();

  /** Nonces that have left the window. */
  final ForgottenKeys forgotten = new ForgottenKeys();

  @Nullable CommandResult get(String nonce) {
    AdminAnswer answer = byNonce.get(nonce);
    return answer == null ? null : answer.result();
  }

  void add(AdminAnswer answer, long windowMax, boolean retainsNonces) {
    byNonce.put(answer.nonce(), answer);
    trim(windowMax, retainsNonces);
  }

  void trim(long windowMax, boolean retainsNonces) {
    Iterator<AdminAnswer> oldest = byNonce.values().iterator();
    while (byNonce.size() > windowMax) {
      String nonce = oldest.next().nonce();
      if (retainsNonces) {
        forgotten.add(nonce);
      }
      oldest.remove();
    }
  }

  AdminAnswer[] toArray() {
    return byNonce.values().toArray(new AdminAnswer[0]);
  }
}
