package io.holdfast.api;

/** Why a wait ended without a grant. */
public enum WaitEnd implements WireNamed {
  /**
   * The client withdrew it, or a grant became impossible: by a lowered limit of its semaphore, or
   * by the record of its period.
   */
  CANCELLED,
  /** It waited as long as the client allowed. */
  TIMEOUT,
  /** Its session ended. */
  SESSION_ENDED,
  /** The same owner asked for the lock again under another request id. */
  REPLACED
}
