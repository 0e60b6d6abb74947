package io.holdfast.server.gateway.http;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.ProtocolException;
import io.holdfast.api.Reply;

/** Turns every exception of a call into its answer, so that no call stays unanswered. */
final class Guard {
  private Guard() {}

  static void run(HttpCall call, Runnable work) {
    try {
      work.run();
    } catch (HttpProblem problem) {
      call.end(problem);
    } catch (ProtocolException wrong) {
      call.end(call.parts().undecodable(wrong.failure()));
    } catch (RuntimeException fault) {
      call.parts().clientLog().broken("while handling " + call.remote(), fault);
      call.end(
          new HttpProblem(
              500,
              Reply.Failed.of(ErrorCode.OUTCOME_UNKNOWN, "internal error; see the peer's log")));
    }
  }
}
