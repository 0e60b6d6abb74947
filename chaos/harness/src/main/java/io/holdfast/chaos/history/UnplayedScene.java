package io.holdfast.chaos.history;

import io.holdfast.checker.history.History;
import java.util.List;

/** A scene that a run could not play. It is reported as not tested, and changes no verdict. */
public record UnplayedScene(String name, String why) {
  /** Begins its name in a list of what was not tested. */
  public static final String PREFIX = "scene ";

  /** The name of the one that belongs to faults, and not to a workload. */
  public static final String RESUMED_LEADER = "resumed leader";

  private static final String MARK = "not-played";

  /** Records it as a mark. */
  public void record(Recorder recorder) {
    recorder.mark(name, MARK, why);
  }

  /** Those of a run, each once. */
  public static List<UnplayedScene> in(History history) {
    return history.marks().stream()
        .filter(it -> it.function().equals(MARK))
        .map(it -> new UnplayedScene(it.process(), it.detail()))
        .distinct()
        .toList();
  }
}
