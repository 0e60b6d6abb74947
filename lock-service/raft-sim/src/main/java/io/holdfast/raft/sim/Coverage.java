package io.holdfast.raft.sim;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts how often rare paths were reached. Tests that never reach them prove little. */
public final class Coverage {
  private final TreeMap<String, Long> marks = new TreeMap<>();
  private final TreeMap<String, Long> exemptions = new TreeMap<>();

  /** Records that a path was reached. */
  public void mark(String path) {
    marks.merge(path, 1L, Long::sum);
  }

  /** Records that a check did not apply, as "check: reason". */
  public void exempt(String reason) {
    exemptions.merge(reason, 1L, Long::sum);
  }

  /** Adds the marks of another run. */
  public void add(Coverage other) {
    other.marks.forEach((path, times) -> marks.merge(path, times, Long::sum));
    other.exemptions.forEach((reason, times) -> exemptions.merge(reason, times, Long::sum));
  }

  /** How often each path was reached, by name. */
  public SortedMap<String, Long> marks() {
    return Collections.unmodifiableSortedMap(marks);
  }

  /** How often each exemption was used, by reason. */
  public SortedMap<String, Long> exemptions() {
    return Collections.unmodifiableSortedMap(exemptions);
  }
}
