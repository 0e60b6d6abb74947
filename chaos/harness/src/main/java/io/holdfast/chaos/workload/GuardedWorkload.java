package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.workload.Caller.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * A set or counter outside of the cluster, changed under a lock by reading, thinking and writing
 * back. Some clients are paused while they think, for longer than their TTL.
 *
 * @param counts a counter; otherwise a set
 * @param fenced whether the store checks the fencing token
 */
record GuardedWorkload(String name, String description, boolean counts, boolean fenced)
    implements Workload {
  private static final Duration TTL_MAX = Duration.ofMillis(1_500);
  private static final long THINK_MILLIS_MAX = 10;
  private static final double PAUSES = 0.12;
  private static final int CHANGES_MAX = 30;
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** The process that records the marks of late writes. */
  static final String LATE_WRITER = "store";

  private static final String DATA = "data/";
  private static final String LOCK = "lock";

  @Override
  public boolean mustHold() {
    return fenced;
  }

  @Override
  public Set<Capability> needs() {
    return fenced
        ? Set.of(Capability.LEASES, Capability.CLIENT_FAULTS, Capability.TOKENS)
        : Set.of(Capability.LEASES, Capability.CLIENT_FAULTS);
  }

  @Override
  public boolean recordsEveryHold() {
    return true;
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(
        new Judgement.ByModel(DATA, counts ? "counter" : "set"),
        new Judgement.ByModel(LOCK, "leased-lock"));
  }

  @Override
  public Running start(WorkloadContext context) {
    return new Changes(this, context);
  }

  private static final class Changes extends Loops implements Running {
    private final GuardedWorkload workload;
    private final GuardedStore store;
    private final Duration ttl;
    private final List<Caller> callers = new ArrayList<>();
    private final KeyRing names;
    private long element;

    Changes(GuardedWorkload workload, WorkloadContext context) {
      super(context, workload.name());
      this.workload = workload;
      this.store = new GuardedStore(workload.fenced());
      this.names = new KeyRing(context.prefix() + DATA, 1, CHANGES_MAX);
      Duration asked = context.load().sessionTtl();
      this.ttl = asked.compareTo(TTL_MAX) > 0 ? TTL_MAX : asked;
      for (int client = 0; client < context.load().clients(); client++) {
        Caller caller = new Caller(context, context.newDriver("client-" + client, ttl));
        callers.add(caller);
        repeat(() -> round(caller), 3);
      }
    }

    private CompletableFuture<Void> round(Caller caller) {
      String lock = context.prefix() + LOCK;
      return caller
          .acquire(LockRequest.exclusive(lock, caller.owner(), PATIENCE))
          .thenCompose(held -> ifPresent(held, own -> change(caller, own)));
    }

    private CompletableFuture<Void> change(Caller caller, Held held) {
      RandomGenerator random = context.environment().random();
      if (random.nextInt(8) == 0) {
        read(held, names.name(0));
        return caller.giveBack(held);
      }
      String name = names.use(0);
      long token = held.hold().token();
      long added = workload.counts() ? 1 : ++element;
      OpenOperation open = context.recorder().invoke(held.process(), "add", name, added);
      Optional<List<Long>> before = store.read(name, token);
      if (before.isEmpty()) {
        open.fail("StaleToken");
        return caller.giveBack(held);
      }
      long thinkNanos = 1 + random.nextLong(THINK_MILLIS_MAX * 1_000_000);
      if (random.nextDouble() < PAUSES) {
        Leases leases = context.leases();
        thinkNanos +=
            leases.freedAfter(ttl).toNanos() + random.nextLong(leases.granted(ttl).toNanos());
        caller.pause(held, thinkNanos);
      }
      return pause(thinkNanos)
          .thenCompose(
              thought -> {
                // A careful client would check its lease here, and then be paused before it writes.
                // So there is no check.
                List<Long> after = new ArrayList<>(before.get());
                after.add(added);
                boolean late = store.isLate(token);
                if (store.write(name, token, after)) {
                  open.ok(null);
                  if (late) {
                    confess(held, added);
                  }
                } else {
                  open.fail("StaleToken");
                }
                return caller.giveBack(held);
              });
    }

    /** States in one sentence what the history shows only by comparing many lines. */
    private void confess(Held held, long added) {
      String what =
          ("process %s wrote %s back under token %s after its lease had expired, overwriting the"
                  + " update of a later holder. A store that checks the token would have rejected"
                  + " the write")
              .formatted(
                  held.process(),
                  workload.counts() ? "the counter" : "the set with " + added,
                  held.hold().token());
      context.recorder().mark(LATE_WRITER, context.prefix() + "late-write", what);
    }

    private void read(Held held, String name) {
      OpenOperation open = context.recorder().invoke(held.process(), "read", name, null);
      Optional<List<Long>> found = store.read(name, held.hold().token());
      if (found.isEmpty()) {
        open.fail("StaleToken");
      } else {
        open.ok(workload.counts() ? (long) found.get().size() : found.get());
      }
    }

    /** The last holder reads every name there was. */
    @Override
    public CompletableFuture<Void> finish() {
      Caller last = callers.get(0);
      String lock = context.prefix() + LOCK;
      return new FinalAcquires(this)
          .with(last, lock, ttl, held -> readAll(last, held))
          .thenCompose(done -> Caller.closeAll(callers.stream()));
    }

    private CompletableFuture<Void> readAll(Caller last, Held held) {
      names.all(0).forEach(name -> read(held, name));
      return last.giveBack(held);
    }
  }
}
