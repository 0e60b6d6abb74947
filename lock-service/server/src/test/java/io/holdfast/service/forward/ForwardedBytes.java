package io.holdfast.service.forward;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** The codec of what peers send on for clients, for tests of other packages. */
public final class ForwardedBytes {
  private ForwardedBytes() {}

  public static void decode(byte[] bytes) {
    ForwardCodec.decode(bytes);
  }

  /** Frames as a peer sends them. */
  public static List<byte[]> samples() {
    byte[] request = "{\"id\":1,\"op\":\"getLock\"}".getBytes(StandardCharsets.UTF_8);
    return List.of(
        ForwardCodec.encode(
            new ForwardFrame.Requests(
                7, 3, List.of(new ForwardFrame.Ask(1, "billing", "", request)))),
        ForwardCodec.encode(
            new ForwardFrame.Answers(7, List.of(new ForwardFrame.Answer(1, 9, null)))),
        ForwardCodec.encode(new ForwardFrame.Shortage(7)));
  }
}
