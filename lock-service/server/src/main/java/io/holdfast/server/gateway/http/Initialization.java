package io.holdfast.server.gateway.http;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.holdfast.raft.driver.InitOutcome;
import io.holdfast.server.gateway.access.AuditLog;
import io.holdfast.server.gateway.connection.Admission;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;

/** Bootstraps the cluster for an administrator. The outcome is audited even if the caller left. */
final class Initialization {
  private static final String AUDITED_AS = "init";

  private Initialization() {}

  /**
   * @param loop the connection's own
   */
  static void begin(HttpCall call, Context loop) {
    call.admit();
    BodyReader.read(
        call,
        call.parts().settings().bounds().bodyBytes(),
        body -> {
          ProtocolCodec.requireNoFields(body);
          if (!call.parts().peer().initialize(it -> loop.runOnContext(unused -> end(call, it)))) {
            call.end(Admission.peerIsBusy());
          }
        });
  }

  private static void end(HttpCall call, InitOutcome outcome) {
    if (outcome instanceof InitOutcome.Initialized done) {
      AuditLog.did(call.actor(), AUDITED_AS, "initialized", done.index());
      call.end(
          200,
          StatusPages.JSON,
          Buffer.buffer("{\"result\":\"initialized\",\"tokenFloor\":" + done.index() + "}"));
    } else if (outcome instanceof InitOutcome.Refused refused) {
      fail(call, ErrorCode.MEMBERSHIP_REFUSED, refused.reason());
    } else if (outcome instanceof InitOutcome.Unavailable unavailable) {
      fail(call, ErrorCode.UNAVAILABLE, unavailable.reason());
    } else {
      fail(call, ErrorCode.OUTCOME_UNKNOWN, ((InitOutcome.Unknown) outcome).reason());
    }
  }

  private static void fail(HttpCall call, ErrorCode code, String reason) {
    Reply.Failed failure = Reply.Failed.of(code, reason);
    AuditLog.failed(call.actor(), AUDITED_AS, reason, failure, 0);
    call.end(failure);
  }
}
