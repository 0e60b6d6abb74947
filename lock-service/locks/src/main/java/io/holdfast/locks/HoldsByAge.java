package io.holdfast.locks;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** The holds of all locks in the order of their grants. */
final class HoldsByAge {
  static final Comparator<Hold> ORDER =
      Comparator.comparingLong((Hold hold) -> hold.grantedAt)
          .thenComparing(hold -> hold.lock.name)
          .thenComparingLong(hold -> hold.token);

  private @Nullable Hold oldest;
  private @Nullable Hold newest;

  @Nullable Hold oldest() {
    return oldest;
  }

  /** Adds the newest hold. */
  void add(Hold hold) {
    hold.older = newest;
    if (newest == null) {
      oldest = hold;
    } else {
      newest.newer = hold;
    }
    newest = hold;
  }

  void remove(Hold hold) {
    if (hold.older == null) {
      oldest = hold.newer;
    } else {
      hold.older.newer = hold.newer;
    }
    if (hold.newer == null) {
      newest = hold.older;
    } else {
      hold.newer.older = hold.older;
    }
    hold.older = null;
    hold.newer = null;
  }

  void moveToEnd(Hold hold) {
    remove(hold);
    add(hold);
  }
}
