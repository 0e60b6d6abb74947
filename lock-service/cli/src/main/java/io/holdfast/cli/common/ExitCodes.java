package io.holdfast.cli.common;

import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.UnavailableException;

/**
 * What the command's exit codes mean. They are part of its interface: see docs/generated/cli.md.
 */
public final class ExitCodes {
  public static final int OK = 0;

  /** A definite no: the lock is busy, the token is not current, the caller is not the holder. */
  public static final int REFUSED = 1;

  /** The command line or a value on it is wrong; nothing was sent. */
  public static final int USAGE = 2;

  /** The request may or may not have taken effect. */
  public static final int OUTCOME_UNKNOWN = 3;

  /** No peer could be reached, or the cluster has no leader. Nothing took effect. */
  public static final int UNAVAILABLE = 4;

  /** The stored data is damaged; starting the peer again does not help. */
  public static final int DATA_DAMAGED = 65;

  /** {@code lock}: the lock was not granted within the wait; the command was not run. */
  public static final int LOCK_NOT_GRANTED = 75;

  /** {@code lock}: the lease was lost, or its maximum hold elapsed, while the command ran. */
  public static final int LEASE_LOST = 76;

  /** {@code lock}: the command could not be started. */
  public static final int COMMAND_NOT_STARTED = 127;

  private ExitCodes() {}

  /** The code for an exception of the Java client. */
  public static int ofClient(Exception failure) {
    if (failure instanceof OutcomeUnknownException) {
      return OUTCOME_UNKNOWN;
    }
    return failure instanceof UnavailableException ? UNAVAILABLE : REFUSED;
  }
}
