package io.holdfast.service.settings;

import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.command.LockName;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may do what, by the name of the principal. The gateway checks a request when it
 * arrives. The leader checks requests again that another peer forwards, because that peer may be an
 * impostor.
 *
 * <p>Called on the peer's event loop; must return at once.
 */
public interface Authority {
  /** Allows everything to all, for clusters without principals. */
  Authority ANYBODY =
      new Authority() {
        @Override
        public Reply.@Nullable Failed refusal(String principal, Request request) {
          return null;
        }

        @Override
        public boolean isAdministrator(String principal) {
          return false; // Sessions have no owner here, so no client needs this.
        }

        @Override
        public void lockTaken(
            LockName lock, Holder holder, String principal, long index, boolean replayed) {}
      };

  /** Why the principal may not do it, or null when it may. */
  Reply.@Nullable Failed refusal(String principal, Request request);

  /** Whether the principal may end sessions of others, and open some when others have too many. */
  boolean isAdministrator(String principal);

  /**
   * An administrator took a lock from a holder. Every peer reports this from its own log.
   *
   * @param principal whose session held it; empty if clients need no credentials
   * @param index of the log entry
   * @param replayed whether it happened before this peer started, which may have reported it then
   */
  void lockTaken(LockName lock, Holder holder, String principal, long index, boolean replayed);

  /** Holds have expired. Every peer reports this from its own log, up to a bound. */
  default void leasesLost(LeaseLoss loss) {}

  /** That bound was exceeded. */
  default void leasesOmitted(LeaseLoss.Omitted omitted) {}
}
