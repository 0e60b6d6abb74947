package io.holdfast.locks;

import io.holdfast.locks.codec.ResultCodec;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.wire.WireException;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;

/** One result as bytes that say their version, as the samples of former releases have it. */
public final class ResultBytes {
  private static final int VERSION = 1;

  private ResultBytes() {}

  public static byte[] encode(CommandResult result) {
    WireWriter out = new WireWriter(64).u8(VERSION);
    ResultCodec.write(out, result);
    return out.toByteArray();
  }

  /**
   * @throws IllegalArgumentException if the bytes are not the encoding of a result; no other
   *     exception is possible
   */
  public static CommandResult decode(byte[] bytes) {
    WireReader in = new WireReader(bytes);
    int version = in.u8("version");
    if (version != VERSION) {
      throw new WireException("result version " + version + " is unknown; " + VERSION + " is read");
    }
    CommandResult result = ResultCodec.read(in);
    in.end("result");
    return result;
  }
}
