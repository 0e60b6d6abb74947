package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Limits;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds when a try keeps a client's window full (docs/writing-a-client.md, "The window"). A try
 * that recalls a cached lock is answered only after the recall, even by a healthy cluster.
 */
final class BlockingTries {
  /** The recall, and the commits before and after it. A later answer excuses nothing. */
  static final long ANSWER_NANOS_MAX = 2 * Limits.RECALL_WAIT_MILLIS * 1_000_000;

  private final int window;
  private final List<Try> open = new ArrayList<>();
  private long blockedUntilNanos = Long.MIN_VALUE;

  private static final class Try {
    private final Request request;
    private final long number;
    private final long dueNanos;
    private boolean blocks;

    private Try(Request request, long number, long dueNanos) {
      this.request = request;
      this.number = number;
      this.dueNanos = dueNanos;
    }
  }

  BlockingTries(int window) {
    this.window = window;
  }

  void sent(Request request, long nowNanos) {
    if (!(request.requestId() instanceof RequestId.Sequence id)) {
      return;
    }
    if (request instanceof Request.Acquire acquire && acquire.waitMillis() == 0) {
      open.add(new Try(request, id.number(), nowNanos + ANSWER_NANOS_MAX));
    }
    for (Try it : open) {
      it.blocks |=
          it.request.session() == request.session() && id.number() >= it.number + window - 1;
    }
  }

  void answered(Request request, long nowNanos) {
    for (Try it : List.copyOf(open)) {
      if (it.request.equals(request) || it.dueNanos < nowNanos) {
        open.remove(it);
        if (it.blocks) {
          blockedUntilNanos = Math.max(blockedUntilNanos, Math.min(it.dueNanos, nowNanos));
        }
      }
    }
  }

  /** Whether a try has kept the window full at this past time, or later. */
  boolean blockedSince(long nanos) {
    return blockedUntilNanos >= nanos
        || open.stream().anyMatch(it -> it.blocks && it.dueNanos >= nanos);
  }
}
