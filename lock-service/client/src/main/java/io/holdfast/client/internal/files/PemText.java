package io.holdfast.client.internal.files;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the blocks in the text of a PEM file. The Python and Go clients have the same rules, and
 * {@code lock-service/clients/pem-files} has the cases of all three.
 */
final class PemText {
  private static final String DASHES = "-----";
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");
  private static final Pattern INVISIBLE = Pattern.compile("[\\x{FEFF}\\xA0]");
  private static final Pattern COMMENT =
      Pattern.compile("\\s*([#;%!*]|/[/*]|<!--|::|(--|(?i:rem))(\\s|$))");
  private static final Pattern COMMENT_IN_BODY = Pattern.compile("\n[ \t]*[#;]");
  private static final Pattern START_OF_VALUE =
      Pattern.compile("(^[\\s,-]*|[=:]\\s*|[\"'`]|\\w>)$");
  private static final Pattern KNOWN_LABEL =
      Pattern.compile("(X509 |TRUSTED )?CERTIFICATE|PKCS7|.*PRIVATE KEY");

  /** How a block appears in its file. */
  enum Form {
    /** As OpenSSL reads it. */
    PLAIN,
    /** Indented, or in a value of JSON, YAML or a shell. */
    EMBEDDED,
    /** After other text or with an unknown label, which may be meant to disable it. */
    DOUBTFUL,
    COMMENTED
  }

  record Found(PemFile.Block block, int line, Form form, boolean isComplete) {}

  private PemText() {}

  static List<Found> blocks(String content) {
    String text =
        INVISIBLE.matcher(content).replaceAll("").replace("\r\n", "\n").replace('\r', '\n');
    boolean hasLines = text.strip().contains("\n");
    List<Found> found = new ArrayList<>();
    int line = 1;
    int lineStart = 0;
    int at = 0;
    for (Matcher begin = BEGIN.matcher(text); begin.find(); ) {
      for (; at < begin.start(); at++) {
        if (text.charAt(at) == '\n') {
          line++;
          lineStart = at + 1;
        }
      }
      int end = text.indexOf(DASHES, begin.end());
      String body = end < 0 ? "" : unescaped(text.substring(begin.end(), end));
      PemFile.Block block = new PemFile.Block(begin.group(1), body);
      boolean isComplete = text.startsWith("-----END " + block.label() + DASHES, end);
      String before = text.substring(lineStart, at);
      boolean isCommented =
          (hasLines && COMMENT.matcher(before).lookingAt())
              || (isComplete && COMMENT_IN_BODY.matcher(body).find());
      found.add(
          new Found(
              block, line, isCommented ? Form.COMMENTED : form(before, block.label()), isComplete));
    }
    return found;
  }

  private static Form form(String before, String label) {
    String line = afterLast("\n", unescaped(before));
    String lead = afterLast(DASHES, line);
    if (COMMENT.matcher(line).lookingAt() || lead.strip().endsWith("#")) {
      return Form.COMMENTED;
    }
    if (!START_OF_VALUE.matcher(lead).find() || !KNOWN_LABEL.matcher(label).matches()) {
      return Form.DOUBTFUL;
    }
    return before.isEmpty() ? Form.PLAIN : Form.EMBEDDED;
  }

  /** A file that was copied out of JSON or an environment variable has its line ends escaped. */
  private static String unescaped(String text) {
    return text.replace("\\r", "\n").replace("\\n", "\n");
  }

  private static String afterLast(String separator, String text) {
    int at = text.lastIndexOf(separator);
    return at < 0 ? text : text.substring(at + separator.length());
  }
}
