package io.holdfast.chaos.history;

/** Names in the record of a run that both the judge and the pages know. */
public final class StoredNames {
  /** The shape of a pair's first fault. Only the second completes the pair. */
  public static final String FIRST_OF_PAIR = "first-of-pair";

  /** The shape of a fault that was to hit the new leader, when none was known. */
  public static final String OTHER_PEER = "other-peer";

  /** The shape of a series of faults without other traffic than that of their scenes. */
  public static final String SCENES = "scenes";

  /** The check that one failed peer costs a healthy client no lease. */
  public static final String HEALTHY_CLIENTS = "healthy-clients";

  /** The check of locks that are tied to connections. Its last sentence is a summary. */
  public static final String LOST_CONNECTIONS = "lost-connections";

  private StoredNames() {}
}
