package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Clients that take a lock and die, and heirs that wait for it. */
record ExpiryWorkload() implements Workload {
  private static final Duration TTL_MAX = Duration.ofSeconds(2);

  @Override
  public String name() {
    return "session-expiry";
  }

  @Override
  public String description() {
    return "Clients acquire a lock and crash: waiters acquire it no earlier than the TTL, "
        + "and soon after the faults end.";
  }

  @Override
  public Set<Capability> needs() {
    return Set.of(Capability.LEASES, Capability.CLIENT_FAULTS);
  }

  @Override
  public boolean recordsEveryHold() {
    return true;
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(new Judgement.ByModel("", "leased-lock"));
  }

  @Override
  public Running start(WorkloadContext context) {
    return new Deaths(context);
  }

  private final class Deaths extends Loops implements Running {
    private final Duration ttl;
    private final List<Caller> heirs = new ArrayList<>();
    private final List<String> locks = new ArrayList<>();
    private int deaths;

    Deaths(WorkloadContext context) {
      super(context, name());
      Duration asked = context.load().sessionTtl();
      this.ttl = asked.compareTo(TTL_MAX) > 0 ? TTL_MAX : asked;
      for (int number = 0; number < context.load().clients(); number++) {
        String lock = context.prefix() + number;
        Caller heir = new Caller(context, context.newDriver("heir-" + number, ttl));
        heirs.add(heir);
        locks.add(lock);
        repeat(() -> round(heir, lock), 3);
      }
    }

    /** An heir may wait in vain because of a fault, so only the history shows a stuck lock. */
    private CompletableFuture<Void> round(Caller heir, String lock) {
      return die("victim-" + deaths++, lock)
          .thenCompose(dead -> heir.acquire(LockRequest.exclusive(lock, heir.owner(), timeout())))
          .thenCompose(inherited -> ifPresent(inherited, heir::release));
    }

    private Duration timeout() {
      return context.leases().freedAfter(ttl).plus(context.leases().granted(ttl).multipliedBy(2));
    }

    private CompletableFuture<Void> die(String name, String lock) {
      Caller victim = new Caller(context, context.newDriver(name, ttl));
      return victim
          .acquire(LockRequest.exclusive(lock, victim.owner(), timeout()))
          .thenAccept(held -> victim.driver().crash());
    }

    /** One more client dies, with every fault healed. Then every lock must be granted. */
    @Override
    public CompletableFuture<Void> finish() {
      String last = context.prefix() + "last";
      locks.add(0, last);
      return die("last-victim", last)
          .thenCompose(dead -> new FinalAcquires(this).all(heirs.get(0), locks))
          .thenCompose(done -> Caller.closeAll(heirs.stream()));
    }
  }
}
