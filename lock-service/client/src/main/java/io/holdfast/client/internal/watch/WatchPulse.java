package io.holdfast.client.internal.watch;

import io.holdfast.api.Reply;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.routing.Call;
import io.holdfast.client.internal.routing.Link;
import io.holdfast.client.internal.session.SessionCore;
import io.holdfast.client.spi.ClientRuntime;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that the connection still leads to the service while only watches need it. A watch sends
 * nothing itself. If its peer hangs or is cut off from the other peers, no event comes, as if no
 * lock changed. So the client regularly sends a request that only the leader can answer, and the
 * {@link Link} leaves a peer that does not answer or knows no leader. While a session is open, its
 * keep-alives do the same.
 */
public final class WatchPulse {
  private static final int PULSES_PER_TTL = 3;

  private final ClientRuntime runtime;
  private final Link link;
  private final CoreSettings settings;
  private final Set<WatchCore> watches;
  private final Set<SessionCore> sessions;
  private boolean beating;

  /**
   * @param watches the client's watches
   * @param sessions the client's sessions
   */
  public WatchPulse(
      ClientRuntime runtime,
      Link link,
      CoreSettings settings,
      Set<WatchCore> watches,
      Set<SessionCore> sessions) {
    this.runtime = runtime;
    this.link = link;
    this.settings = settings;
    this.watches = watches;
    this.sessions = sessions;
  }

  /** Begins, unless it runs already. Ends by itself with the last watch. */
  public void start() {
    if (!beating) {
      beating = true;
      scheduleNext();
    }
  }

  private void scheduleNext() {
    long millis = Math.max(1, settings.sessionTtlMillis() / PULSES_PER_TTL);
    runtime.schedule(millis * 1_000_000, this::beat);
  }

  private void beat() {
    Optional<WatchCore> watch = watches.stream().filter(it -> !it.isClosed()).findFirst();
    if (watch.isEmpty()) {
      beating = false;
    } else if (sessions.isEmpty()) {
      link.submit(
          new Call(
              watch.get()::probe,
              false,
              runtime.nanoTime(),
              settings.patienceNanos(0),
              new Answered()));
    } else {
      scheduleNext();
    }
  }

  /** The answer does not matter: the link has already judged the connection by it. */
  private final class Answered implements Completion<Reply> {
    @Override
    public void succeeded(Reply reply) {
      scheduleNext();
    }

    @Override
    public void failed(CallFailure failure) {
      if (failure.kind() == CallFailure.Kind.CLOSED) {
        beating = false;
      } else {
        scheduleNext();
      }
    }
  }
}
