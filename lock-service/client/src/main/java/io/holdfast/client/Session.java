package io.holdfast.client;

import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.SessionCore;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A separate session, for locks that shall end together, independent of the rest of the client. The
 * client keeps it alive until it is closed or lost. Safe for use by many threads.
 */
public final class Session implements AutoCloseable {
  private final DistributedLock.Context context;
  private final SessionCore core;

  Session(DistributedLock.Context context, SessionCore core) {
    this.context = context;
    this.core = core;
  }

  /** The service's number for the session. */
  public long id() {
    return core.id();
  }

  /** The TTL in force. */
  public Duration ttl() {
    return Duration.ofNanos(core.ttlNanos());
  }

  /** Whether the session certainly lives now, and is not closing. Never waits. */
  public boolean isValid() {
    return !remaining().isZero();
  }

  /** For how long it certainly lives without a further keep-alive. Never waits. */
  public Duration remaining() {
    return Duration.ofNanos(core.isClosing() ? 0 : Math.max(0, core.remainingNanos()));
  }

  /** A lock that this session will hold. */
  public DistributedLock lock(String name) {
    return new DistributedLock(context, DistributedLock.requireName(name));
  }

  /** An election whose leadership ends with this session at the latest. */
  public Election election(String name) {
    return new Election(context, lock(name));
  }

  /** Several locks that this session acquires together, all or nothing. */
  public LockSet locks(String... names) {
    return new LockSet(context, List.of(names));
  }

  /**
   * Adds a listener that learns, on a thread for alarms, why the session ended; at once if it has.
   *
   * @return this
   */
  public Session onEnd(Consumer<String> listener) {
    context
        .calls()
        .inside(
            () ->
                core.onLost(
                    why ->
                        context
                            .calls()
                            .callbacks()
                            .alarm(() -> listener.accept(why.detail().message()))));
    return this;
  }

  /** Ends the session, as {@link HoldfastClient#close} ends each of the client's. */
  @Override
  public void close() {
    Closing closing =
        new Closing(
            context.calls(),
            done -> core.close(Completion.of(reply -> done.run(), failure -> done.run())),
            core::work);
    context.calls().candidates().close(core);
    closing.await();
  }

  @Override
  public String toString() {
    return "Session[" + core.id() + (isValid() ? "]" : ", not valid]");
  }
}
