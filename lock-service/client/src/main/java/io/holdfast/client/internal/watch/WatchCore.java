package io.holdfast.client.internal.watch;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.ClientLog;
import io.holdfast.client.internal.routing.Link;
import io.holdfast.client.spi.ClientRuntime;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** A watch that survives broken connections: it resumes after the last event on each new one. */
public final class WatchCore {
  private static final long RETRY_NANOS = 100_000_000L;
  private static final long REFUSED_RETRY_NANOS = 1_000_000_000L;

  /** Receives the events of a watch. Called inside tasks of the runtime; must not block. */
  public interface Listener {
    /** A lock changed. */
    void changed(Event.LockChanged change);

    /** Events were lost, so read the locks again. */
    void reset(long index);

    /** The watch was refused; the last call. */
    void refused(CallFailure failure);

    /** Whether the application would learn of a refusal. Otherwise it cannot start a new watch. */
    boolean handlesRefusal();
  }

  private final ClientRuntime runtime;
  private final Link link;
  private final @Nullable String lock;
  private final @Nullable String prefix;
  private final Listener listener;

  /** Number of the watch on the line in use, or 0. */
  private long number;

  /** Index of the last event seen, and how many events of that entry were seen. */
  private long lastIndex;

  private int seenOfLast;

  /** The number of events of entry {@link #lastIndex} that come again after resuming. */
  private int repeatsToSkip;

  /** Whether the listener still has to hear that changes may have been skipped. */
  private boolean resetDue;

  /** Whether a request is in flight on the line in use; a second would bring each event twice. */
  private boolean asking;

  private boolean askedBefore;
  private boolean everStarted;

  /** Since when every connection has been refused for its credentials, or null. */
  private @Nullable Long refusedSinceNanos;

  /** Whether the present refusal of the credentials has been logged. */
  private boolean warned;

  private boolean suspended;
  private boolean closed;

  public WatchCore(
      ClientRuntime runtime,
      Link link,
      @Nullable String lock,
      @Nullable String prefix,
      long from,
      Listener listener) {
    this.runtime = runtime;
    this.link = link;
    this.lock = lock;
    this.prefix = prefix;
    this.lastIndex = from;
    this.listener = listener;
  }

  public long number() {
    return number;
  }

  /** Pauses the watch: no event comes until {@link #resume}. */
  public void suspend() {
    suspended = true;
    endAtPeer();
  }

  /** The listener has caught up: goes on after the last event that it got. */
  public void resume() {
    if (suspended) {
      suspended = false;
      startAgain();
    }
  }

  private void endAtPeer() {
    if (number != 0) {
      link.sendOnce(new Request.Unwatch(number), this::unwatched);
      number = 0;
    }
  }

  /** A watch that the peer refuses to end, as under overload, lasts as long as its connection. */
  private void unwatched(Reply reply) {
    if (reply instanceof Reply.Failed failed && failed.error() != ErrorCode.NOT_FOUND) {
      link.disconnect("cannot end a watch: " + failed.message());
    }
  }

  /** The indexes seen so far mean nothing in the cluster that answers from now on. */
  public void leaveCluster() {
    number = 0;
    lastIndex = 0;
    seenOfLast = 0;
    resetDue = true;
  }

  /** Asks for the events on the line in use. */
  public void start() {
    number = 0;
    asking = false;
    refusedSinceNanos = link.isReady() ? null : refusedSinceNanos;
    if (suspended) {
      return;
    }
    // Without a position, this attempt skips the changes since the first one.
    resetDue |= askedBefore && lastIndex == 0;
    repeatsToSkip = seenOfLast;
    asking = link.sendOnce(new Request.Watch(lock, prefix, lastIndex), this::answered);
    askedBefore |= asking;
  }

  /**
   * Ends the watch if the application handles that; one that has been running first waits for the
   * credentials to be renewed. Any other watch waits for ever.
   */
  public void credentialsRefused(Reply.Failed refusal, long graceNanos) {
    if (!listener.handlesRefusal()) {
      outlast(refusal);
      return;
    }
    long now = runtime.nanoTime();
    long since = refusedSinceNanos == null ? now : refusedSinceNanos;
    refusedSinceNanos = since;
    if (!everStarted || now - since >= graceNanos) {
      abandon(CallFailure.of(refusal, false));
    }
  }

  private void outlast(Reply.Failed refusal) {
    askedBefore = true;
    if (!warned && !closed) {
      warned = true;
      String watched = lock != null ? lock : prefix;
      ClientLog.log(
          Level.WARNING,
          "the watch of '" + watched + "' waits for valid credentials: " + refusal.message(),
          null);
    }
  }

  /**
   * Sends a request that only the leader can answer, and that needs no other permission than the
   * watch.
   */
  Request probe() {
    return new Request.ListLocks(lock != null ? lock : prefix != null ? prefix : "", "", 1, false);
  }

  private void answered(Reply reply) {
    asking = false;
    if (reply instanceof Reply.Watching watching) {
      number = watching.watch();
      everStarted = true;
      warned = false;
      if (closed || suspended) {
        endAtPeer();
        return;
      }
      if (watching.reread() || resetDue) {
        resetDue = false;
        reset(watching.index());
      } else if (lastIndex == 0) {
        lastIndex = watching.index() + 1;
      }
    } else if (reply instanceof Reply.Failed failed && !closed) {
      if (failed.error().retryable()) {
        runtime.schedule(RETRY_NANOS, this::startAgain);
      } else if (failed.error() == ErrorCode.UNAUTHORIZED && !listener.handlesRefusal()) {
        outlast(failed);
        runtime.schedule(REFUSED_RETRY_NANOS, this::startAgain);
      } else {
        closed = true;
        listener.refused(CallFailure.of(failed, false));
      }
    }
  }

  private void startAgain() {
    if (!closed && number == 0 && !asking) {
      start();
    }
  }

  public void event(Event.LockChanged change) {
    if (closed) {
      return;
    }
    if (change.index() == lastIndex && repeatsToSkip > 0) {
      repeatsToSkip--;
      return;
    }
    repeatsToSkip = 0;
    seenOfLast = change.index() == lastIndex ? seenOfLast + 1 : 1;
    lastIndex = change.index();
    listener.changed(change);
  }

  public void reset(long index) {
    lastIndex = index + 1;
    seenOfLast = 0;
    repeatsToSkip = 0;
    if (!closed) {
      listener.reset(index);
    }
  }

  /** Ends the watch, because the client cannot go on. */
  public void abandon(CallFailure failure) {
    if (!closed) {
      listener.refused(failure);
      closed = true;
    }
  }

  public boolean isClosed() {
    return closed;
  }

  public void close() {
    closed = true;
    endAtPeer();
  }
}
