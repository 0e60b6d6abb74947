package io.holdfast.server.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import java.nio.charset.StandardCharsets;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import org.slf4j.event.KeyValuePair;

/**
 * Writes an event as one line of text for people. Line ends within its message are folded. The
 * values of its fields are escaped as in JSON, because users choose some of them.
 */
final class TextLineEncoder extends LineEncoder {
  private static final DateTimeFormatter MILLIS =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

  private static final int LEVEL_WIDTH = 5;

  private final String peer;

  TextLineEncoder(String peer) {
    this.peer = peer;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    String level = event.getLevel().toString();
    String logger = event.getLoggerName();
    StringBuilder line = new StringBuilder();
    MILLIS.formatTo(event.getInstant(), line);
    line.append(' ').append(level).append(" ".repeat(LEVEL_WIDTH - level.length()));
    line.append(' ').append(peer).append(' ');
    line.append(logger, logger.lastIndexOf('.') + 1, logger.length());
    // A message can name a user's lock, which must not begin a field.
    line.append(" - ").append(folded(event.getFormattedMessage()).replace("=\"", "=\\\""));
    if (event.getKeyValuePairs() != null) {
      for (KeyValuePair pair : event.getKeyValuePairs()) {
        line.append(' ').append(pair.key).append("=\"").append(valueOf(pair)).append('"');
      }
    }
    if (event.getThrowableProxy() != null) {
      line.append(" | ").append(folded(ThrowableProxyUtil.asString(event.getThrowableProxy())));
    }
    return line.append('\n').toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Scripts read {@code reply} as JSON, so it keeps its quotes. A text in it that ends with an
   * equals sign would then begin a field; an escape gives that sign the same meaning in JSON.
   */
  private static String valueOf(KeyValuePair pair) {
    String text = String.valueOf(pair.value);
    return visible(
        pair.key.equals("reply") && pair.value instanceof JsonValue
            ? text.replace("=\"", escape('=') + '"')
            : text.replace("\\", "\\\\").replace("\"", "\\\""));
  }

  private static String folded(String text) {
    boolean isOneLine = text.indexOf('\n') < 0 && text.indexOf('\r') < 0;
    return visible(isOneLine ? text : text.strip().replaceAll("[\\r\\n]+\\t*", " | "));
  }
}
