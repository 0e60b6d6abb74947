package io.holdfast.server.gateway.access;

import com.fasterxml.jackson.core.io.JsonStringEncoder;

/** Writes a string as JSON. */
public final class JsonText {
  private JsonText() {}

  /**
   * A health check is often the first request. Vert.x's own JSON takes a second or two to load on a
   * busy machine, and the loop would serve no client meanwhile.
   */
  public static String quoted(String text) {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
  }
}
