package io.holdfast.chaos.history;

import io.holdfast.chaos.driver.CallKind;
import io.holdfast.checker.history.History;
import java.util.List;
import java.util.Set;

/**
 * A scene that a run could not play. It is reported as not tested.
 *
 * @param isRequired whether the driver has it switched on, so that the run is unknown without it
 */
public record UnplayedScene(String name, String why, boolean isRequired) {
  /** Begins its name in a list of what was not tested. */
  public static final String PREFIX = "scene ";

  /** The name of the one that belongs to faults, and not to a workload. */
  public static final String RESUMED_LEADER = "resumed leader";

  private static final String MARK = "not-played";
  private static final String REQUIRED_MARK = "required-not-played";

  /** One that changes no verdict. */
  public UnplayedScene(String name, String why) {
    this(name, why, false);
  }

  /** Those to which a driver with these kinds of call has not opted in. */
  public static List<UnplayedScene> ofDriverWith(Set<CallKind> kinds) {
    String why = "the driver does not opt in to '%s' (docs/driver-kit.md)";
    return CallKind.OF_DRIVER.stream()
        .sorted()
        .filter(it -> !kinds.contains(it))
        .map(it -> new UnplayedScene(it.scene(), why.formatted(it.enabledBy())))
        .toList();
  }

  /** Records it as a mark. */
  public void record(Recorder recorder) {
    recorder.mark(name, isRequired ? REQUIRED_MARK : MARK, why);
  }

  /** Those of a run, each once. */
  public static List<UnplayedScene> in(History history) {
    return history.marks().stream()
        .filter(it -> it.function().equals(MARK) || it.function().equals(REQUIRED_MARK))
        .map(
            it -> new UnplayedScene(it.process(), it.detail(), it.function().equals(REQUIRED_MARK)))
        .distinct()
        .toList();
  }
}
