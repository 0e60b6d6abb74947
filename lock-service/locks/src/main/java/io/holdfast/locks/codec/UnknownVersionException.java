package io.holdfast.locks.codec;

/**
 * The log or a snapshot contains something that only a newer version understands. If this peer
 * skipped it, its state would differ from that of the others, so it must stop.
 */
public final class UnknownVersionException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public UnknownVersionException(String what, int level) {
    super(
        what
            + " needs a version of Holdfast with feature level "
            + level
            + "; this one has "
            + CommandCodec.LEVEL_MAX
            + ". Start the newer version on this peer's data");
  }
}
