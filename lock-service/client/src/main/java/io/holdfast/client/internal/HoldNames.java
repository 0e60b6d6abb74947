package io.holdfast.client.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Names the holds of a session at the service, which takes two acquires under one name for one
 * hold. Many acquires may have the same owner. So a number is added while another acquire of the
 * same lock uses the name: one that holds it, waits for it, or may not have ended yet.
 */
final class HoldNames {
  private record Name(String lock, String owner) {}

  private final Set<Name> inUse = new HashSet<>();
  private long last;

  /**
   * A name that no other acquire of these locks has.
   *
   * @param label the application's name for the owner, or null
   * @param waiter the name of the waiter, used in its place, or null
   */
  String take(List<String> locks, @Nullable String label, @Nullable String waiter) {
    if (label == null) {
      return (waiter == null ? "h" : waiter) + "-" + ++last;
    }
    String owner = label;
    while (isInUse(locks, owner)) {
      // Not a bare number: at feature level 0, a leader adds " #" and the request id to an owner.
      owner = label + " #n" + ++last;
    }
    for (String lock : locks) {
      inUse.add(new Name(lock, owner));
    }
    return owner;
  }

  private boolean isInUse(List<String> locks, String owner) {
    for (String lock : locks) {
      if (inUse.contains(new Name(lock, owner))) {
        return true;
      }
    }
    return false;
  }

  /** The service has no hold and no waiter of this name any more. */
  void free(String lock, String owner) {
    if (!inUse.isEmpty()) {
      inUse.remove(new Name(lock, owner));
    }
  }
}
