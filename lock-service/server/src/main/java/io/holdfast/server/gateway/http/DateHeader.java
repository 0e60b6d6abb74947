package io.holdfast.server.gateway.http;

import io.netty.handler.codec.DateFormatter;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.time.Instant;
import java.util.Date;

/** The header {@code Date} (RFC 9110, 6.6.1), formatted once a second. Safe for many threads. */
public final class DateHeader {
  private record Formatted(long second, CharSequence text) {}

  private static volatile Formatted latest = format(0);

  private DateHeader() {}

  /**
   * Dates the response when its head is written, which for a long poll is long after the request.
   */
  public static void addTo(HttpServerResponse response) {
    response.headersEndHandler(unused -> response.putHeader(HttpHeaders.DATE, now()));
  }

  private static CharSequence now() {
    long second = System.currentTimeMillis() / 1_000;
    Formatted known = latest;
    if (known.second != second) {
      known = format(second);
      latest = known;
    }
    return known.text;
  }

  private static Formatted format(long second) {
    String text = DateFormatter.format(Date.from(Instant.ofEpochSecond(second)));
    return new Formatted(second, HttpHeaders.createOptimized(text));
  }
}
