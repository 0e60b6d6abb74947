package io.holdfast.client.internal.session;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.routing.Call;
import io.holdfast.client.internal.routing.Link;
import io.holdfast.client.spi.ClientRuntime;

/** Asks the service for a session, and for one more if the first is at risk when it opens. */
public final class SessionOpening implements Completion<Reply> {
  private final SessionCore session;
  private final ClientRuntime runtime;
  private final Link link;
  private final CoreSettings settings;
  private final long ttlMillis;
  private final boolean isSecond;
  private final long wallAheadNanos;
  private final Call call;

  private SessionOpening(
      SessionCore session,
      ClientRuntime runtime,
      Link link,
      CoreSettings settings,
      long ttlMillis,
      boolean isSecond) {
    this.session = session;
    this.runtime = runtime;
    this.link = link;
    this.settings = settings;
    this.ttlMillis = ttlMillis;
    this.isSecond = isSecond;
    this.wallAheadNanos = session.wallAheadNanos();
    long random = runtime.random().nextLong();
    String nonce = Long.toHexString(random) + "-" + Long.toHexString(runtime.random().nextLong());
    this.call =
        new Call(
            () -> new Request.OpenSession(nonce, ttlWithGraceMillis(), settings.ownerName()),
            true,
            runtime.nanoTime(),
            settings.requestTimeoutNanos(),
            this);
  }

  /**
   * @param ttlMillis the TTL to ask for; the service may have bounds for it
   */
  public static void start(
      SessionCore session,
      ClientRuntime runtime,
      Link link,
      CoreSettings settings,
      long ttlMillis) {
    link.submit(new SessionOpening(session, runtime, link, settings, ttlMillis, false).call);
  }

  private long ttlWithGraceMillis() {
    return link.allowedTtl(link.allowedTtl(ttlMillis) + settings.sessionGraceMillis());
  }

  private long graceMillis(Reply.SessionOpened opened) {
    long added = opened.ttlMillis() - link.allowedTtl(ttlMillis);
    return Math.max(0, Math.min(added, settings.sessionGraceMillis()));
  }

  private boolean isAtRisk(Reply.SessionOpened opened) {
    long ttlNanos = (opened.ttlMillis() - graceMillis(opened)) * 1_000_000;
    return runtime.nanoTime() - call.firstSentNanos >= ttlNanos / 3 * 2;
  }

  @Override
  public void succeeded(Reply reply) {
    if (!(reply instanceof Reply.SessionOpened opened)) {
      failed(CallFailure.unknown("unexpected response when opening the session: " + reply.kind()));
    } else if (session.hasEnded()) {
      close(opened);
    } else if (!isSecond && isAtRisk(opened)) {
      close(opened); // It is at risk already, and would take its first grant with it.
      link.submit(new SessionOpening(session, runtime, link, settings, ttlMillis, true).call);
    } else {
      // A retry finds the session of the first attempt, so its life counts from that attempt.
      session.opened(opened, graceMillis(opened), call.firstSentNanos, wallAheadNanos);
    }
  }

  private void close(Reply.SessionOpened opened) {
    link.sendOnce(new Request.CloseSession(opened.session()), ignored -> {});
  }

  /** There may be a session now, but it holds nothing, so nothing was done for the callers. */
  @Override
  public void failed(CallFailure failure) {
    if (failure.isRefusalOfAttempt()) {
      session.refuse(failure.asFinal());
    } else if (failure.kind() == CallFailure.Kind.CLOSED) {
      session.refuse(failure);
    } else {
      session.refuse(CallFailure.unavailable("no session: " + failure.detail().message()));
    }
  }
}
