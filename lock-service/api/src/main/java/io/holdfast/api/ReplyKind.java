package io.holdfast.api;

/** The kinds of answer, with the value of the {@code result} field. */
public enum ReplyKind {
  /** {@link Reply.Welcome}. */
  WELCOME("welcome"),
  /** {@link Reply.SessionOpened}. */
  SESSION_OPENED("sessionOpened"),
  /** {@link Reply.KeptAlive}. */
  KEPT_ALIVE("keptAlive"),
  /** {@link Reply.SessionClosed}. */
  SESSION_CLOSED("sessionClosed"),
  /** {@link Reply.Attached}. */
  ATTACHED("attached"),
  /** {@link Reply.Granted}. */
  GRANTED("granted"),
  /** {@link Reply.GrantedAll}. */
  GRANTED_ALL("grantedAll"),
  /** {@link Reply.Queued}. */
  QUEUED("queued"),
  /** {@link Reply.Busy}. */
  BUSY("busy"),
  /** {@link Reply.Released}. */
  RELEASED("released"),
  /** {@link Reply.WaitCancelled}. */
  WAIT_CANCELLED("waitCancelled"),
  /** {@link Reply.Published}. */
  PUBLISHED("published"),
  /** {@link Reply.Checked}. */
  CHECKED("checked"),
  /** {@link Reply.LockState}. */
  LOCK("lock"),
  /** {@link Reply.LockPage}. */
  LOCKS("locks"),
  /** {@link Reply.SessionState}. */
  SESSION("session"),
  /** {@link Reply.SessionPage}. */
  SESSIONS("sessions"),
  /** {@link Reply.Watching}. */
  WATCHING("watching"),
  /** {@link Reply.Unwatched}. */
  UNWATCHED("unwatched"),
  /** {@link Reply.ClusterState}. */
  CLUSTER("cluster"),
  /** {@link Reply.ForceReleased}. */
  FORCE_RELEASED("forceReleased"),
  /** {@link Reply.Forgotten}. */
  FORGOTTEN("forgotten"),
  /** {@link Reply.Resized}. */
  RESIZED("resized"),
  /** {@link Reply.MemberList}. */
  MEMBERS("members"),
  /** {@link Reply.Transferred}. */
  TRANSFERRED("transferred"),
  /** {@link Reply.Failed}; has an {@code error} field instead of {@code result}. */
  FAILED("failed"),
  /** {@link Reply.Skipped}. */
  SKIPPED("skipped"),
  /** {@link Reply.JobPage}. */
  JOBS("jobs"),
  /** {@link Reply.JobReset}. */
  JOB_RESET("jobReset"),
  /** {@link Reply.Started}. */
  STARTED("started"),
  /** {@link Reply.JobRepaired}. */
  JOB_REPAIRED("jobRepaired"),
  /** {@link Reply.JobsRetired}. */
  JOBS_RETIRED("jobsRetired");

  private final String wireName;

  ReplyKind(String wireName) {
    this.wireName = wireName;
  }

  /** The value of the {@code result} field. */
  public String wireName() {
    return wireName;
  }
}
