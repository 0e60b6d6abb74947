package io.holdfast.checker;

import io.holdfast.checker.history.History;
import java.util.Arrays;

/** The operations of a history by object, in two arrays: a history may have a million keys. */
final class Partitions {
  private final History history;
  private final boolean isWhole;

  /** The ids of each partition begin at its start, and end at the next one's. */
  private final int[] starts;

  private final int[] ids;

  /** One partition for each key, or one for the whole history. */
  Partitions(History history, boolean byKey) {
    this.history = history;
    isWhole = !byKey && history.keys().size() > 1;
    starts = new int[(isWhole ? 1 : history.keys().size()) + 1];
    for (int id = 0; id < history.size(); id++) {
      starts[partitionOf(id)]++;
    }
    for (int partition = 1; partition < starts.length; partition++) {
      starts[partition] += starts[partition - 1];
    }
    ids = new int[history.size()];
    for (int id = history.size() - 1; id >= 0; id--) {
      ids[--starts[partitionOf(id)]] = id;
    }
  }

  private int partitionOf(int id) {
    return isWhole ? 0 : history.keyId(id);
  }

  int count() {
    return starts.length - 1;
  }

  String key(int partition) {
    return isWhole ? "" : history.keys().get(partition);
  }

  int size(int partition) {
    return starts[partition + 1] - starts[partition];
  }

  /** Its operations, ascending. */
  int[] ids(int partition) {
    return Arrays.copyOfRange(ids, starts[partition], starts[partition + 1]);
  }

  int[] smallestFirst() {
    long[] bySize = new long[count()];
    for (int partition = 0; partition < bySize.length; partition++) {
      bySize[partition] = (long) size(partition) << 32 | partition;
    }
    Arrays.sort(bySize);
    int[] order = new int[bySize.length];
    for (int place = 0; place < order.length; place++) {
      order[place] = (int) bySize[place];
    }
    return order;
  }
}
