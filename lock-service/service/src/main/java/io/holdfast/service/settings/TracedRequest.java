package io.holdfast.service.settings;

import io.holdfast.api.Op;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a peer served one traced request. All times are those of the peer's event loop.
 *
 * @param traceparent the trace and the span that it belongs to
 * @param locks the locks that it asked for
 * @param outcome the answer, or the code of the error
 * @param failed whether the answer is an error
 * @param commit its entry in the log; null if this peer proposed none, as when another one leads
 */
public record TracedRequest(
    Op op,
    String traceparent,
    List<String> locks,
    String outcome,
    boolean failed,
    long beganNanos,
    long answeredNanos,
    @Nullable Commit commit) {
  /**
   * From the proposal of the entry until it was committed and applied here.
   *
   * @param index of the entry
   */
  public record Commit(long index, long proposedNanos, long appliedNanos) {}
}
