package io.holdfast.chaos.driver;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a peer sends to a client behind the harness's TCP proxy. Where peers tell clients
 * their addresses, it must replace them, or the client leaves the proxy and escapes its faults.
 */
@FunctionalInterface
public interface Dialect {
  /** Changes nothing. */
  Dialect OPAQUE = (in, addresses) -> chunks(in);

  /**
   * The answers on one connection.
   *
   * @param addresses the proxy's address for each real one
   */
  Source answers(InputStream in, Map<String, String> addresses);

  /** Reads one direction of a connection piece by piece. */
  @FunctionalInterface
  interface Source {
    /** The next piece; null at the end. */
    byte @Nullable [] next() throws IOException;
  }

  /** Whatever arrives, unchanged. */
  static Source chunks(InputStream in) {
    byte[] buffer = new byte[16 * 1024];
    return () -> {
      int length = in.read(buffer);
      return length < 0 ? null : Arrays.copyOf(buffer, length);
    };
  }
}
