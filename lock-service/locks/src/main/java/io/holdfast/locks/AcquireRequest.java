package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.locks.codec.Fingerprint;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An acquire of one lock or of several, in one form.
 *
 * @param items in the order of names
 * @param all whether the answer is one for all
 * @param waitMillis how long it may wait
 * @param holdMillis the longest hold; 0 without end
 * @param fingerprint of the command, see {@link Fingerprint}
 * @param cached as in {@link Command.Acquire}, like {@code using} and {@code period}
 */
record AcquireRequest(
    Requester requester,
    List<Command.Item> items,
    boolean all,
    long waitMillis,
    long holdMillis,
    int fingerprint,
    boolean cached,
    List<HoldRef> using,
    @Nullable PeriodClaim period) {
  int size() {
    return items.size();
  }

  LockName lock(int at) {
    return items.get(at).lock();
  }

  AcquireMode mode(int at) {
    return items.get(at).mode();
  }
}
