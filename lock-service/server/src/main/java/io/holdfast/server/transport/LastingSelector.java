package io.holdfast.server.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jgroups.blocks.cs.NioBaseServer;
import org.jgroups.util.LazyThreadFactory;
import org.slf4j.LoggerFactory;

/**
 * Makes JGroups' threads, and keeps its selector going. If a connection cannot be accepted, as
 * without a free file descriptor, JGroups 5.5.9 tries to close it, and its loop ends with an
 * exception (NioBaseServer.Acceptor.run). The peer would never hear another again.
 */
final class LastingSelector extends LazyThreadFactory {
  /** After a failed accept; the connection still waits, so a retry fails at once. */
  static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  LastingSelector() {
    super("jgroups", false, true);
  }

  @Override
  public Thread newThread(Runnable work, String name) {
    boolean isSelector = work.getClass().getEnclosingClass() == NioBaseServer.class;
    return super.newThread(isSelector ? () -> runToItsEnd(work) : work, name);
  }

  private static void runToItsEnd(Runnable loop) {
    while (true) {
      try {
        loop.run();
        return;
      } catch (RuntimeException e) {
        LoggerFactory.getLogger(LastingSelector.class).debug("restarting the selector", e);
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }
}
