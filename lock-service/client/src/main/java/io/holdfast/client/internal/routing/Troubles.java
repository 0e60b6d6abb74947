package io.holdfast.client.internal.routing;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.client.internal.common.CoreListener;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Remembers why no peer serves: the last error of each address, for messages of exceptions and for
 * the log. It also remembers whether a peer has answered {@code overloaded}.
 */
final class Troubles {
  /** At most this many addresses are named. */
  private static final int ADDRESSES_MAX = 8;

  private static final long FIRST_WORD_NANOS = 1_000_000_000L;
  private static final long NEXT_WORD_NANOS = 60_000_000_000L;

  static final String OVERLOADED = "overloaded: ";

  private record Trouble(String reason, int times) {}

  private final Map<String, Trouble> byAddress = new LinkedHashMap<>();
  private final CoreListener listener;
  private final long overloadLastsNanos;
  private long tellAtNanos;

  /** The last such refusal. It outlasts service, because keep-alives are served first. */
  private @Nullable String overload;

  private long overloadNanos;

  Troubles(CoreListener listener, long overloadLastsNanos) {
    this.overloadLastsNanos = overloadLastsNanos;
    this.listener = listener;
  }

  /** Notes an answer that says why a peer cannot serve, or that it can. */
  void answered(String address, Reply reply, boolean served, boolean inUse, long nowNanos) {
    if (served
        || (inUse && !(reply instanceof Reply.Failed || reply instanceof Reply.ClusterState))) {
      byAddress.clear();
    } else if (reply instanceof Reply.Failed failed && failed.error() == ErrorCode.OVERLOADED) {
      noteOverload(address, failed.message(), nowNanos);
    } else if (reply instanceof Reply.Failed failed && failed.error().retryable()) {
      note(address, failed.message(), nowNanos);
    }
  }

  void noteOverload(String address, String message, long nowNanos) {
    overload = address + ": " + OVERLOADED + message;
    overloadNanos = nowNanos;
  }

  boolean isOverloaded(long nowNanos) {
    return overload != null && nowNanos - overloadNanos < overloadLastsNanos;
  }

  /** Notes a state, which counts once however often it is seen. */
  void noteLasting(String address, String reason, long nowNanos) {
    Trouble known = byAddress.get(address);
    if (known != null && known.reason().equals(reason)) {
      tellIfDue(nowNanos);
    } else {
      note(address, reason, nowNanos);
    }
  }

  void note(String address, String reason, long nowNanos) {
    if (byAddress.isEmpty()) {
      tellAtNanos = nowNanos + FIRST_WORD_NANOS;
    }
    Trouble known = byAddress.remove(address);
    if (byAddress.size() < ADDRESSES_MAX) {
      byAddress.put(address, new Trouble(reason, known == null ? 1 : known.times() + 1));
    }
    tellIfDue(nowNanos);
  }

  private void tellIfDue(long nowNanos) {
    if (nowNanos - tellAtNanos >= 0) {
      tellAtNanos = nowNanos + NEXT_WORD_NANOS;
      listener.unavailable(describe());
    }
  }

  /** The errors in brackets, with a space before them; empty if there are none. */
  String inBrackets(long nowNanos) {
    String errors = describe();
    if (overload != null && isOverloaded(nowNanos) && !errors.contains(overload)) {
      errors = errors.isEmpty() ? overload : overload + "; " + errors;
    }
    return errors.isEmpty() ? "" : " (" + errors + ")";
  }

  private String describe() {
    return byAddress.entrySet().stream()
        .map(
            entry ->
                entry.getKey()
                    + ": "
                    + entry.getValue().reason()
                    + (entry.getValue().times() > 1
                        ? ", " + entry.getValue().times() + " times"
                        : ""))
        .collect(Collectors.joining("; "));
  }
}
