package io.holdfast.checker.input;

import java.util.Optional;

/** The file formats. */
public enum Format {
  /** Holdfast's own: one JSON object a line. */
  JSON_LINES("jsonl", "one JSON object per line"),
  /** Jepsen's operation maps in EDN, in a vector or one after another. */
  EDN("edn", "Jepsen's operation maps in EDN"),
  /** Jepsen's {@code jepsen.log}: operations among other log lines. */
  JEPSEN_LOG("jepsen-log", "log lines of jepsen.util or jepsen.print"),
  /** Porcupine's logs of a key-value store: EDN maps with a key, one a line. */
  KV_LOG("kv-log", "EDN maps with :key, one per line"),
  /** Jepsen's operations in a JSON array, as elle-cli reads them. */
  JSON_ARRAY("json", "a JSON array of objects"),
  /** Jepsen's {@code history.txt}: process, type, function, value and error in columns. */
  JEPSEN_TEXT("jepsen-txt", "lines of process, :type, :function and value"),
  /** A table with a header, separated by commas, semicolons or tabs. */
  CSV("csv", "a header and one row for each operation or event");

  private final String title;
  private final String explanation;

  Format(String title, String explanation) {
    this.title = title;
    this.explanation = explanation;
  }

  /** Its name on the command line. */
  public String title() {
    return title;
  }

  /** A description of such files. */
  public String explanation() {
    return explanation;
  }

  /** The format of this name. */
  public static Optional<Format> named(String name) {
    for (Format format : values()) {
      if (format.title.equals(name)) {
        return Optional.of(format);
      }
    }
    return Optional.empty();
  }
}
