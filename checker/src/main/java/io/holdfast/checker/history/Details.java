package io.holdfast.checker.history;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A text for each operation that has further fields. Equal texts are stored once. */
final class Details {
  /** Beyond this many distinct texts, only texts that are stored already are kept. */
  private static final int TEXTS_MAX = 100_000;

  private static final int LENGTH_MAX = 300;

  private final Map<String, String> distinct = new HashMap<>();
  private @Nullable String[] texts = new String[0];

  void add(int id, String text) {
    String before = get(id);
    if (before != null && (", " + before + ", ").contains(", " + text + ", ")) {
      return;
    }
    String whole = before == null || text.startsWith(before + ", ") ? text : before + ", " + text;
    whole = whole.substring(0, Math.min(whole.length(), LENGTH_MAX));
    String kept =
        distinct.size() < TEXTS_MAX
            ? distinct.computeIfAbsent(whole, same -> same)
            : distinct.get(whole);
    if (kept == null) {
      return;
    }
    if (id >= texts.length) {
      texts = Arrays.copyOf(texts, Math.max(id + 1, 2 * texts.length));
    }
    texts[id] = kept;
  }

  Details copy() {
    Details copy = new Details();
    copy.distinct.putAll(distinct);
    copy.texts = texts.clone();
    return copy;
  }

  @Nullable String get(int id) {
    return id < texts.length ? texts[id] : null;
  }
}
