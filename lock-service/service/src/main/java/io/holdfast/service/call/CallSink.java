package io.holdfast.service.call;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;

/** Takes back the calls that another part has finished or could not serve. */
public interface CallSink {
  /**
   * The call is answered; a call that was answered before is left alone.
   *
   * @param appliedIndex the index of the state that the reply tells of
   */
  void finish(Call call, Reply reply, long appliedIndex);

  /**
   * No leader took the call, and it certainly had no effect: it may be offered again.
   *
   * @param givenUp the error if it cannot wait any longer
   */
  void notTaken(Call call, ErrorCode givenUp);

  /** As {@link #notTaken}, by a peer that is known to lead no more: there is no reason to pause. */
  void notTakenByFormerLeader(Call call);
}
