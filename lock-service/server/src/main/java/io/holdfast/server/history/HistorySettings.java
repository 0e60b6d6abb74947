package io.holdfast.server.history;

/**
 * How much of the disk the history may use.
 *
 * @param bytesMax of its files together, {@link #BYTES_MIN} to {@link #BYTES_MAX}
 * @param freeBytesMin it writes nothing that would leave less free space than this
 * @param freeBytesMinToShrink the same for the copy that shrinks a file above the bound
 */
public record HistorySettings(long bytesMax, long freeBytesMin, long freeBytesMinToShrink) {
  public static final long BYTES_MIN = 1L << 20;

  /** Offsets have 31 bits. */
  public static final long BYTES_MAX = 2L << 30;

  public static final HistorySettings DEFAULT =
      new HistorySettings(128L << 20, 256L << 20, 64L << 20);

  public HistorySettings {
    if (bytesMax < BYTES_MIN || bytesMax > BYTES_MAX) {
      throw new IllegalArgumentException(
          "bytesMax is " + bytesMax + "; it must be " + BYTES_MIN + " to " + BYTES_MAX);
    }
  }
}
