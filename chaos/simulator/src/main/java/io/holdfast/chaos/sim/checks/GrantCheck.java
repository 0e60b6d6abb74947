package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Holder;
import io.holdfast.api.Waiter;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.view.LockView;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks each grant: its token is higher, its holder conflicts with no other, and it passes no
 * earlier request that still waits, except a multi-lock by order of the leader.
 */
final class GrantCheck implements Ledger.Listener {
  private final SimWorld world;
  private final Ledger ledger;
  private final Map<LockName, List<Waiter>> waitersBefore = new HashMap<>();
  private final Map<LockName, Long> lastTokens = new HashMap<>();

  private boolean overtaking;

  GrantCheck(SimWorld world, Ledger ledger) {
    this.world = world;
    this.ledger = ledger;
  }

  @Override
  public void began(Ledger.Stake stake, Ledger.Entry entry) {
    overtaking = entry.command() instanceof Command.Overtake;
  }

  @Override
  public void changed(LockView view, List<Holder> granted) {
    for (Holder holder : granted) {
      checkToken(view.name(), holder);
      checkOrder(view, holder);
    }
    waitersBefore.put(view.name(), view.waiters());
    checkHolders(view);
  }

  private void checkToken(LockName name, Holder holder) {
    Long last = lastTokens.put(name, holder.token().value());
    if (last != null && last >= holder.token().value()) {
      world.violate("I16", name + " was granted with token " + holder.token() + " after " + last);
    }
  }

  private void checkHolders(LockView view) {
    int used = 0;
    boolean alone = false;
    for (Holder holder : view.holders()) {
      alone |= holder.mode().lockMode().isAlone();
      used += holder.mode().permits();
    }
    // A lowered limit leaves more permits out, but allows no grant.
    boolean granted = view.holders().stream().anyMatch(it -> it.grantedAt() == view.changedAt());
    if ((alone && view.holderCount() > 1) || (granted && used > view.semaphoreLimit())) {
      world.violate("I16", view.name() + " has conflicting holders: " + view.holders());
    }
  }

  private void checkOrder(LockView view, Holder holder) {
    for (Waiter earlier : waitersBefore.getOrDefault(view.name(), List.of())) {
      if (earlier.session() == holder.session() && earlier.owner().equals(holder.owner())) {
        return;
      }
      if (overtaking && isMultiLock(earlier)) {
        world.coverage().mark("multi-lock: overtaken");
      } else if (stillWaits(view, earlier)) {
        world.violate(
            "S161",
            "%s is granted to %s of session %d past %s of session %d, which has waited since entry %d"
                .formatted(
                    view.name(),
                    holder.owner(),
                    holder.session(),
                    earlier.owner(),
                    earlier.session(),
                    earlier.queuedAt()));
        return;
      }
    }
  }

  private boolean isMultiLock(Waiter waiter) {
    return ledger.open().stream()
        .anyMatch(it -> !it.isHold() && it.index == waiter.queuedAt() && it.asked.isMultiLock());
  }

  private static boolean stillWaits(LockView view, Waiter earlier) {
    for (Waiter waiter : view.waiters()) {
      if (waiter.session() == earlier.session()
          && waiter.owner().equals(earlier.owner())
          && waiter.queuedAt() == earlier.queuedAt()) {
        return true;
      }
    }
    return false;
  }
}
