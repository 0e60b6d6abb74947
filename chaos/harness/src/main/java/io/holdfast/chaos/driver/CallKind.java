package io.holdfast.chaos.driver;

import java.util.Set;

/** A further kind of call, which only clients in driver processes make, by {@link CallControl}. */
public enum CallKind {
  /** The library waits in its own way, so a refusal only means "not in time". */
  WAIT("timed-out waits", "wait"),
  /** An acquire is cancelled. */
  CANCEL("cancelled calls", "cancel"),
  /** One thread holds dozens of locks. */
  MANY_LOCKS("many locks", "manyLocks"),
  /** A call loses a response with its connection. */
  BROKEN_CONNECTION("broken connections", "client-partition"),
  /** A client dies inside a call. */
  DEATH("dying clients", "client-kill");

  /** Those to which a driver opts in. The user selects the others as faults. */
  public static final Set<CallKind> OF_DRIVER = Set.of(WAIT, CANCEL, MANY_LOCKS);

  private final String scene;
  private final String enabledBy;

  CallKind(String scene, String enabledBy) {
    this.scene = scene;
    this.enabledBy = enabledBy;
  }

  /** The name of its scenes in reports. */
  public String scene() {
    return scene;
  }

  /** The feature of the driver, or the fault of the run, that enables it. */
  public String enabledBy() {
    return enabledBy;
  }

  /** An environment whose clients have a {@link CallControl}. */
  public interface Source {
    /** The kinds that this run may use. */
    Set<CallKind> callKinds();
  }
}
