package io.holdfast.chaos.workload;

import static java.util.concurrent.CompletableFuture.allOf;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.LockMark;
import io.holdfast.chaos.history.UnplayedScene;
import io.holdfast.chaos.workload.Caller.Held;
import io.holdfast.chaos.workload.StalledCall.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Leases that end without a release, and must stay ended. Paused holders return in each {@link
 * Scene} in turn. Meanwhile other holders crash, so that every restart of the service meets a lease
 * that is about to expire and one that just has. Still others are in a {@link StalledCall}.
 */
record FormerHolderWorkload() implements Workload {
  private static final Duration TTL_MAX = Duration.ofSeconds(2);
  private static final int STAGES = 2;
  private static final int ORPHANS = 5;
  private static final int LOOKS_PER_TTL = 8;
  private static final double OPERATIONS_PER_ROUND = 8;

  /** What a holder finds when it returns from a pause that outlasted its lease. */
  private enum Scene {
    /** One successor holds the lock and another waits. The former holder releases at once. */
    RELEASE_WHILE_HELD,
    /** The same, but its client first has time to renew. */
    RENEWAL_WHILE_HELD,
    /** Its successors have come and gone. */
    RENEWAL_AFTER_OTHERS,
    /** Nobody took the lock, but reads have shown it free. */
    RENEWAL_AFTER_READS
  }

  @Override
  public String name() {
    return "former-holders";
  }

  @Override
  public String description() {
    return "Clients stall until their lease has ended and then go on, or never return: the lease stays"
        + " ended, and the next holder keeps the lock.";
  }

  @Override
  public Set<Capability> needs() {
    return Set.of(Capability.LEASES, Capability.CLIENT_FAULTS);
  }

  @Override
  public boolean isSimulatedByDefault() {
    return false;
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
    return new Endings(context);
  }

  /** The TTL of clients whose leases are meant to expire. */
  static Duration shortTtl(WorkloadContext context) {
    Duration asked = context.load().sessionTtl();
    return asked.compareTo(TTL_MAX) > 0 ? TTL_MAX : asked;
  }

  private final class Endings extends Loops implements Running {
    private final Duration ttl;
    private final List<Scene> scenes;
    private final List<Caller> callers = new ArrayList<>();
    private final List<String> locks = new ArrayList<>();
    private final List<String> orphans;
    private final Caller observer;
    private final List<StalledCall> stalls;
    private boolean hasReturnedAfterOthers;
    private int played;
    private int crashes;

    /** From a holder's pause to the next grant, as last seen. Some services expire leases late. */
    private long takeoverNanos;

    Endings(WorkloadContext context) {
      super(context, name());
      this.ttl = shortTtl(context);
      this.scenes =
          Arrays.stream(Scene.values())
              .filter(scene -> scene != Scene.RENEWAL_AFTER_READS || context.canRead())
              .toList();
      for (int number = 0; number < STAGES; number++) {
        repeat(new Stage(number)::round, OPERATIONS_PER_ROUND);
      }
      this.orphans = IntStream.range(0, ORPHANS).mapToObj(it -> lock("crashed." + it)).toList();
      this.observer = caller("observer");
      repeat(this::orphan, OPERATIONS_PER_ROUND);
      this.stalls =
          StalledCall.start(this, observer.driver(), Kind.TAKEOVER, Kind.RENEWAL, Kind.RELEASE);
    }

    private long leaseNanos() {
      return context.leases().granted(ttl).toNanos();
    }

    private long freedNanos() {
      return context.leases().freedAfter(ttl).toNanos();
    }

    private long lookNanos() {
      return leaseNanos() / LOOKS_PER_TTL;
    }

    private Caller caller(String name) {
      Caller caller = new Caller(context, context.newDriver(name, ttl));
      callers.add(caller);
      return caller;
    }

    private String lock(String name) {
      locks.add(context.prefix() + name);
      return context.prefix() + name;
    }

    private CompletableFuture<Optional<Held>> acquire(Caller caller, String lock, long waitNanos) {
      return caller.acquire(
          LockRequest.exclusive(lock, caller.owner(), Duration.ofNanos(waitNanos)));
    }

    /** Reads the locks of the crashed clients. Then one more takes the oldest and crashes. */
    private CompletableFuture<Void> orphan() {
      CompletableFuture<Void> reads = completedFuture(null);
      for (String lock : orphans) {
        reads = reads.thenCompose(read -> observer.read(lock));
      }
      String lock = orphans.get(crashes % ORPHANS);
      Caller victim = new Caller(context, context.newDriver("victim-" + crashes++, ttl));
      return reads
          .thenCompose(read -> acquire(victim, lock, leaseNanos() / 2))
          .thenCompose(
              held -> {
                victim.driver().crash();
                return pause(freedNanos() / 2);
              });
    }

    @Override
    public CompletableFuture<Void> finish() {
      if (!hasReturnedAfterOthers) {
        String why =
            "no paused holder returned after another client had held and released its lock";
        new UnplayedScene("revived hold", why).record(context.recorder());
      }
      return new FinalAcquires(this)
          .all(observer, locks)
          .thenCompose(
              done -> allOf(Caller.closeAll(callers.stream()), StalledCall.finish(stalls)));
    }

    /** One lock, the client that loses it, and two that race for it when it expires. */
    private final class Stage {
      private final String lock;
      private final Caller former;
      private final Caller first;
      private final Caller second;
      private long pausedAtNanos;
      private boolean isTakenOver;
      private boolean isRevived;

      Stage(int number) {
        this.lock = lock("paused." + number);
        this.former = caller("former-" + number);
        this.first = caller("first-" + number);
        this.second = caller("second-" + number);
      }

      CompletableFuture<Void> round() {
        Scene scene = scenes.get(played++ % scenes.size());
        return acquire(former, lock, leaseNanos())
            .thenCompose(held -> ifPresent(held, own -> play(scene, own)));
      }

      private CompletableFuture<Void> play(Scene scene, Held held) {
        pausedAtNanos = context.environment().nowNanos();
        isTakenOver = false;
        isRevived = false;
        boolean meetsHolder =
            scene == Scene.RELEASE_WHILE_HELD || scene == Scene.RENEWAL_WHILE_HELD;
        long pauseNanos =
            Math.max(takeoverNanos, freedNanos()) + (meetsHolder ? 1 : 2) * lookNanos();
        int looks = scene == Scene.RELEASE_WHILE_HELD ? 0 : LOOKS_PER_TTL / 2;
        held.hold().retain();
        former.pause(held, pauseNanos);
        // The release of an expired hold is not awaited, so it gets time to take effect.
        CompletableFuture<Void> gone =
            pause(pauseNanos)
                .thenRun(() -> hasReturnedAfterOthers |= isTakenOver && !meetsHolder)
                .thenCompose(back -> linger(held, looks))
                .thenCompose(released -> pause(2 * lookNanos()));
        if (scene == Scene.RENEWAL_AFTER_READS) {
          return readUntil(gone);
        }
        CompletableFuture<Void> until = meetsHolder ? gone : completedFuture(null);
        long waitNanos = pauseNanos + 2 * leaseNanos();
        return allOf(gone, succeed(first, waitNanos, until), succeed(second, waitNanos, until));
      }

      /** Records each claim of the former holder, and then gives its hold back. */
      private CompletableFuture<Void> linger(Held held, int looks) {
        boolean claims = held.hold().remainingNanos() > 0;
        if (claims && isTakenOver && !isRevived) {
          isRevived = true;
          String clause =
              "process " + held.process() + " claimed its hold again after another client's grant";
          LockMark.REVIVED.record(context.recorder(), lock, clause);
        }
        boolean lostJustNow = claims && !former.certify(held);
        return looks == 0 || lostJustNow
            ? former.giveBack(held)
            : pause(lookNanos()).thenCompose(over -> linger(held, looks - 1));
      }

      private CompletableFuture<Void> readUntil(CompletableFuture<Void> end) {
        return end.isDone()
            ? end
            : first
                .read(lock)
                .thenCompose(read -> pause(lookNanos()))
                .thenCompose(x -> readUntil(end));
      }

      private CompletableFuture<Void> succeed(
          Caller successor, long waitNanos, CompletableFuture<Void> until) {
        return acquire(successor, lock, waitNanos)
            .thenCompose(held -> ifPresent(held, own -> takeOver(successor, own, until)));
      }

      private CompletableFuture<Void> takeOver(
          Caller successor, Held held, CompletableFuture<Void> until) {
        if (!isTakenOver) {
          isTakenOver = true;
          long seenNanos = context.environment().nowNanos() - pausedAtNanos;
          takeoverNanos = Math.min(seenNanos, freedNanos() + 2 * leaseNanos());
        }
        return hold(successor, held, until);
      }

      private CompletableFuture<Void> hold(
          Caller successor, Held held, CompletableFuture<Void> until) {
        if (until.isDone() || !successor.certify(held)) {
          return successor.giveBack(held);
        }
        return pause(lookNanos()).thenCompose(over -> hold(successor, held, until));
      }
    }
  }
}
