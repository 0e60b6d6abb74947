package io.holdfast.service.forward;

import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/** The bytes of {@link ForwardFrame}. */
final class ForwardCodec {
  static final int FORMAT_VERSION = 1;

  /** Most requests or answers in one frame. */
  static final int ITEMS_MAX = 4_096;

  private static final int REQUESTS = 1;
  private static final int ANSWERS = 2;

  /** Peers that do not know it drop it. */
  private static final int SHORTAGE = 3;

  /** What a request says of its client. */
  private static final int NOTHING = 0;

  private static final int PRINCIPAL = 1;
  private static final int ADDRESS = 2;

  /** In place of a length. */
  private static final int NO_REPLY = -1;

  private ForwardCodec() {}

  static byte[] encode(ForwardFrame frame) {
    WireWriter out = new WireWriter(1_024).u8(FORMAT_VERSION);
    if (frame instanceof ForwardFrame.Requests requests) {
      out.u8(REQUESTS).int64(requests.origin()).int64(requests.term());
      out.int32(requests.asks().size());
      for (ForwardFrame.Ask ask : requests.asks()) {
        out.int64(ask.correlation());
        if (!ask.principal().isEmpty()) {
          out.u8(PRINCIPAL).utf(ask.principal());
        } else if (!ask.address().isEmpty()) {
          out.u8(ADDRESS).utf(ask.address());
        } else {
          out.u8(NOTHING);
        }
        out.int32(ask.request().length).raw(ask.request());
      }
    } else if (frame instanceof ForwardFrame.Answers answers) {
      out.u8(ANSWERS).int64(answers.origin()).int32(answers.answers().size());
      for (ForwardFrame.Answer answer : answers.answers()) {
        out.int64(answer.correlation()).int64(answer.appliedIndex());
        byte[] reply = answer.reply();
        if (reply == null) {
          out.int32(NO_REPLY);
        } else {
          out.int32(reply.length).raw(reply);
        }
      }
    } else if (frame instanceof ForwardFrame.Shortage shortage) {
      out.u8(SHORTAGE).int64(shortage.origin());
    }
    return out.toByteArray();
  }

  /** Whether the bytes begin like {@link ForwardFrame.Answers} with this origin. */
  static boolean isAnswersTo(long origin, byte[] bytes) {
    WireReader in = new WireReader(bytes);
    return bytes.length >= 2 + Long.BYTES
        && in.u8("version") == FORMAT_VERSION
        && in.u8("kind") == ANSWERS
        && in.int64("origin") == origin;
  }

  /**
   * Reads a frame.
   *
   * @throws IllegalArgumentException if the bytes are no frame of a known version; the message says
   *     why
   */
  static ForwardFrame decode(byte[] bytes) {
    WireReader in = new WireReader(bytes);
    int version = in.u8("version");
    if (version != FORMAT_VERSION) {
      throw new IllegalArgumentException("unknown forwarding format version " + version);
    }
    int kind = in.u8("kind");
    long origin = in.int64("origin");
    ForwardFrame frame =
        switch (kind) {
          case REQUESTS -> new ForwardFrame.Requests(origin, in.int64("term"), readAsks(in));
          case ANSWERS -> new ForwardFrame.Answers(origin, readAnswers(in));
          case SHORTAGE -> new ForwardFrame.Shortage(origin);
          default -> throw in.malformed("kind", "unknown number " + kind);
        };
    in.end("forwarding frame");
    return frame;
  }

  private static List<ForwardFrame.Ask> readAsks(WireReader in) {
    int count = in.int32("requests", ITEMS_MAX);
    List<ForwardFrame.Ask> asks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long correlation = in.int64("correlation");
      int client = in.u8("client");
      if (client > ADDRESS) {
        throw in.malformed("client", "unknown number " + client);
      }
      String principal = client == PRINCIPAL ? in.utf("principal") : "";
      String address = client == ADDRESS ? in.utf("address") : "";
      byte[] request = in.raw("request", in.int32("request"));
      asks.add(new ForwardFrame.Ask(correlation, principal, address, request));
    }
    return asks;
  }

  private static List<ForwardFrame.Answer> readAnswers(WireReader in) {
    int count = in.int32("answers", ITEMS_MAX);
    List<ForwardFrame.Answer> answers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long correlation = in.int64("correlation");
      long appliedIndex = in.int64("appliedIndex");
      int length = in.int32("reply");
      byte[] reply = length == NO_REPLY ? null : in.raw("reply", length);
      answers.add(new ForwardFrame.Answer(correlation, appliedIndex, reply));
    }
    return answers;
  }
}
