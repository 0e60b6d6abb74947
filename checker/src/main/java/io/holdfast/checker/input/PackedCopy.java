package io.holdfast.checker.input;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;

/** A stream that keeps a compressed copy of what is read from it. */
final class PackedCopy extends InputStream {
  private final InputStream in;
  private final ByteArrayOutputStream copy = new ByteArrayOutputStream();
  private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
  private final DeflaterOutputStream out = new DeflaterOutputStream(copy, deflater);

  PackedCopy(InputStream in) {
    this.in = in;
  }

  @Override
  public int read() throws IOException {
    int next = in.read();
    if (next >= 0) {
      out.write(next);
    }
    return next;
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    int count = in.read(to, offset, length);
    out.write(to, offset, Math.max(count, 0));
    return count;
  }

  /** The deflated bytes that were read. Call it once. */
  byte[] finish() {
    try {
      out.finish();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      deflater.end();
    }
    return copy.toByteArray();
  }
}
