package io.holdfast.checker.sweep;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Configurations of which none dominates another, with a limit on the variants of one state. */
final class Configurations<S> {
  private static final Comparator<Configuration<?>> BEST_FIRST =
      (one, other) ->
          one.cost() != other.cost()
              ? Integer.compare(one.cost(), other.cost())
              : Integer.compare(Long.bitCount(one.changes()), Long.bitCount(other.changes()));

  private record Key(Object state, long changes) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && changes == key.changes && state.equals(key.state);
    }

    @Override
    public int hashCode() {
      return state.hashCode() + (int) ((changes * 0x9E3779B97F4A7C15L) >>> 32);
    }
  }

  private final Map<Key, List<Configuration<S>>> variants = new LinkedHashMap<>();
  private final Effort effort;

  Configurations(Effort effort) {
    this.effort = effort;
  }

  /**
   * Adds it. Beyond the limit a refutation merges variants, and a search for a witness drops the
   * most costly one.
   *
   * @return what was added for it; null if nothing was
   */
  @Nullable Configuration<S> add(Configuration<S> offered) {
    List<Configuration<S>> known =
        variants.computeIfAbsent(
            new Key(offered.state(), offered.changes()), key -> new ArrayList<>(2));
    for (Configuration<S> other : known) {
      if (other.dominates(offered)) {
        return null;
      }
    }
    known.removeIf(offered::dominates);
    Configuration<S> added = offered;
    if (known.size() >= effort.variants()) {
      Configuration<S> worst = known.get(known.size() - 1);
      if (effort.refutes()) {
        added = offered.merge(worst);
        known.removeIf(added::dominates);
      } else if (worst.cost() <= offered.cost()) {
        return null;
      } else {
        known.remove(known.size() - 1);
      }
    }
    int place = known.size();
    while (place > 0 && known.get(place - 1).cost() > added.cost()) {
      place--;
    }
    known.add(place, added);
    return added;
  }

  boolean isEmpty() {
    return variants.isEmpty();
  }

  void dropDominatedBy(Configuration<S> better) {
    Key key = new Key(better.state(), better.changes());
    List<Configuration<S>> known = variants.get(key);
    if (known != null && known.removeIf(better::dominates) && known.isEmpty()) {
      variants.remove(key);
    }
  }

  /** The cheapest ones, at most so many. */
  List<Configuration<S>> best(int limit) {
    List<Configuration<S>> all = new ArrayList<>();
    List<Configuration<S>> others = new ArrayList<>();
    for (List<Configuration<S>> known : variants.values()) {
      all.add(known.get(0));
      others.addAll(known.subList(1, known.size()));
    }
    all.sort(BEST_FIRST);
    others.sort(BEST_FIRST);
    // Different states get at least half of the places.
    int states = Math.min(all.size(), Math.max(limit / 2, limit - others.size()));
    all.subList(states, all.size()).clear();
    all.addAll(others.subList(0, Math.min(others.size(), limit - states)));
    return all;
  }
}
