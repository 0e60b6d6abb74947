package io.holdfast.chaos.report;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import java.util.List;
import java.util.Optional;

/** The facts of a run on which its verdict depends. {@code run.json} stores them by name. */
public enum RunFact {
  /** Why the run stopped early. */
  STOPPED(RunRecord.STOPPED),
  /** The rule by which faults count. */
  COUNTING(RunRecord.COUNTING),
  /** Why a run on real peers has no contended holds. */
  NO_HOLDS("no contended holds"),
  /** Why releases or renewals were not seen to work. */
  UNPROVEN("Not seen to work"),
  /** Why the exit of a server is neither excused nor a violation. */
  UNEXPLAINED_EXITS("Unexplained exits");

  private final String storedName;

  RunFact(String storedName) {
    this.storedName = storedName;
  }

  /** This fact with a value. */
  public Fact of(String value) {
    return new Fact(storedName, value);
  }

  /** Its value, if the run recorded it. */
  public Optional<String> in(RunRecord run) {
    return in(run.settings().facts());
  }

  /** Its value, if it is among these. */
  public Optional<String> in(List<Fact> facts) {
    return facts.stream().filter(it -> it.name().equals(storedName)).map(Fact::value).findFirst();
  }
}
