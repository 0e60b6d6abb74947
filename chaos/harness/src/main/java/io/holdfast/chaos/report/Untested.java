package io.holdfast.chaos.report;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.UnplayedScene;
import java.util.List;
import java.util.Optional;

/** The kinds of entry in {@link RunRecord#notTested}, which stores each under a prefixed name. */
public enum Untested {
  FAULT("fault "),
  WORKLOAD("workload "),
  SCENE(UnplayedScene.PREFIX);

  private final String prefix;

  Untested(String prefix) {
    this.prefix = prefix;
  }

  /** The name of the entry for the fault, workload or scene with this name. */
  public String key(String name) {
    return prefix + name;
  }

  /** That entry. */
  public Fact of(String name, String why) {
    return new Fact(key(name), why);
  }

  /** Whether the entry is of this kind. */
  public boolean includes(Fact entry) {
    return entry.name().startsWith(prefix);
  }

  /** Why it was not tested, if it is among the entries. */
  public Optional<String> why(String name, List<Fact> entries) {
    return entries.stream().filter(it -> it.name().equals(key(name))).map(Fact::value).findFirst();
  }
}
