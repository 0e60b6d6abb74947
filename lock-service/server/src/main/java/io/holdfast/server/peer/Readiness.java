package io.holdfast.server.peer;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.service.admission.PeerState;
import io.holdfast.service.call.ClientChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a peer really serves. A peer that hears a leader may still be cut off from it in one
 * direction, or have nothing of the data yet. So this asks what a client would ask, a small read
 * that only the leader can answer, and compares the answer with what is applied here.
 *
 * <p>Lives on the peer's event loop; {@link #of} may be called by any thread.
 */
final class Readiness implements ClientChannel {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.server");

  private static final long ASK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long ASK_UNTIL_READY_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long LONG_START_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final String NEVER_ANSWERED = "no read has completed yet";
  private static final Request QUESTION = new Request.ListSessions(0, 1, false);

  private final BiPredicate<ClientChannel, RequestMessage> peer;
  private final LongSupplier appliedIndex;
  private final long silentNanosMax;
  private PeerState known = new PeerState(true, false, "starting");
  private boolean toldReady;

  /** Since when the peer is not ready, while that is not logged yet. */
  private @Nullable Long unreadySinceNanos;

  private @Nullable Long startedNanos;
  private boolean toldOfStart;
  private long nextLookNanos;
  private boolean answered;
  private long askedId;
  private long askedNanos;
  private boolean asking;

  /** What was committed when the peer started; negative until the leader has told it. */
  private long neededIndex = -1;

  private volatile long answeredNanos;

  /** What the peer still lacks of its start. */
  private volatile @Nullable String lacking = NEVER_ANSWERED;

  /**
   * @param peer takes a client's request; false if it has too much to do
   * @param appliedIndex up to where the log is applied here
   * @param silentNanosMax how late a busy or distant cluster may answer, and still count as serving
   */
  Readiness(
      BiPredicate<ClientChannel, RequestMessage> peer,
      LongSupplier appliedIndex,
      long silentNanosMax) {
    this.silentNanosMax = silentNanosMax;
    this.peer = peer;
    this.appliedIndex = appliedIndex;
  }

  /** The state of the peer, given what the peer knows by itself. Any thread. */
  PeerState of(long nowNanos, PeerState state) {
    String inTheWay = obstacle(nowNanos);
    return state.ready() && inTheWay != null
        ? new PeerState(state.live(), false, state.detail() + ", but " + inTheWay)
        : state;
  }

  /**
   * A turn of the loop is over.
   *
   * @param state what the peer knows by itself
   */
  void turn(long nowNanos, PeerState state) {
    if (state.equals(known) && !answered && nowNanos - nextLookNanos < 0) {
      return;
    }
    known = state;
    answered = false;
    long pauseNanos = obstacle(nowNanos) == null ? ASK_EVERY_NANOS : ASK_UNTIL_READY_EVERY_NANOS;
    if (state.ready() && !asking && (askedId == 0 || nowNanos - askedNanos >= pauseNanos)) {
      askedNanos = nowNanos;
      asking = peer.test(this, new RequestMessage(++askedId, QUESTION));
    }
    lacking = findLacking();
    PeerState shown = of(nowNanos, state);
    tell(nowNanos, shown);
    boolean soon = (state.ready() && obstacle(nowNanos) != null) || unreadySinceNanos != null;
    nextLookNanos = nowNanos + (soon ? ASK_UNTIL_READY_EVERY_NANOS : ASK_EVERY_NANOS);
    tellOfLongStart(nowNanos, shown);
  }

  /** When {@link #turn} has something to do. */
  long nextWakeNanos() {
    return nextLookNanos;
  }

  private @Nullable String findLacking() {
    if (neededIndex < 0) {
      return NEVER_ANSWERED;
    }
    long applied = appliedIndex.getAsLong();
    return applied < neededIndex
        ? "has applied " + applied + " of " + neededIndex + " log entries"
        : null;
  }

  /** Judged when asked: the last turn may be long ago, as in a process that was frozen. */
  private @Nullable String obstacle(long nowNanos) {
    String ofStart = lacking;
    if (ofStart != null) {
      return ofStart;
    }
    long silentNanos = nowNanos - answeredNanos;
    return silentNanos < silentNanosMax
        ? null
        : "no read has completed for " + TimeUnit.NANOSECONDS.toSeconds(silentNanos) + " s";
  }

  private void tell(long nowNanos, PeerState state) {
    if (!state.ready() && toldReady && state.live()) {
      long since = unreadySinceNanos == null ? nowNanos : unreadySinceNanos;
      unreadySinceNanos = since;
      if (nowNanos - since < LoggedEvents.GAP_LOGGED_NANOS) {
        return;
      }
    }
    unreadySinceNanos = null;
    if (state.ready() && !toldReady) {
      LOG.info("this peer is ready: it {}", state.detail());
    } else if (!state.ready() && toldReady) {
      LOG.warn("this peer is no longer ready: {}{}", state.live() ? "it " : "", state.detail());
    }
    toldReady = state.ready();
  }

  /** A peer that is cut off from the beginning has no change to tell of. */
  private void tellOfLongStart(long nowNanos, PeerState state) {
    if (startedNanos == null) {
      startedNanos = nowNanos;
    }
    toldOfStart |= state.ready();
    if (!toldOfStart && nowNanos - startedNanos >= LONG_START_NANOS) {
      toldOfStart = true;
      LOG.warn("this peer is not ready yet: {}{}", state.live() ? "it " : "", state.detail());
    }
  }

  @Override
  public void reply(long id, Reply reply) {
    if (id != askedId) {
      return;
    }
    asking = false;
    answered = true;
    if (reply instanceof Reply.SessionPage page) {
      answeredNanos = askedNanos;
      neededIndex = neededIndex < 0 ? page.index() : neededIndex;
    }
  }

  @Override
  public void event(Event event) {
    // It is no stream, so none is sent.
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void flush() {
    // Every reply was taken at once.
  }
}
