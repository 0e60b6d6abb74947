package io.holdfast.chaos.sim.clients;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.locks.Limit;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A caller in the style of an HTTP client: texts as request ids, some requests without an id, and a
 * connection for each request. It repeats requests that are answered already, and expects the first
 * answer: of an acquire as long as its hold lasts, however many requests came in between, and of
 * other requests within the window of request ids, which requests without an id do not use up.
 */
final class RetryProbe implements Ledger.Listener {
  static final List<String> LOCKS = List.of("http-0", "http-permits", "http-timed");

  private static final long TTL_MILLIS = 3_000;
  private static final int PERMITS = 3;
  private static final int BURST = 16;
  private static final long KEEP_MILLIS = 500;
  private static final int LAST_NANOS = 1_500_000;

  /** The part of the runs with the production window that send more requests than it holds. */
  private static final double LONG_FLOODS = 0.25;

  /** No hold has it. */
  private static final long WRONG_TOKEN = 1L << 40;

  private final SimWorld world;
  private final Cluster cluster;
  private final RandomGenerator random;
  private final OneShotCalls calls;
  private final long window;

  /** Owners that the log has granted a lock, as long as the service must remember it. */
  private final Set<String> granted = new HashSet<>();

  private int floodsLeft;
  private long session;
  private long names;

  RetryProbe(SimWorld world, Cluster cluster, Tenancy tenancy) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().of("retry-probe", 0);
    this.calls = new OneShotCalls(world, cluster, "", random);
    this.window = tenancy.limit(Limit.CACHED_KEYS);
    boolean production = window == Limit.CACHED_KEYS.defaultValue();
    this.floodsLeft = !production ? 2 : SeededRandom.chance(random, LONG_FLOODS) ? 1 : 0;
  }

  void start() {
    next();
    keepAlive();
  }

  private void keepAlive() {
    if (session != 0) {
      calls.once(new Request.KeepAlive(session), reply -> {});
    }
    cluster.later(TTL_MILLIS * 1_000_000 / 5, this::keepAlive);
  }

  private void next() {
    cluster.later(
        SeededRandom.between(random, 200, 1_500) * 1_000_000,
        () -> {
          if (session == 0) {
            open();
          } else if (random.nextInt(4) == 0) {
            acquireWithoutId();
          } else if (random.nextInt(3) == 0) {
            acquireTimed();
          } else {
            acquire();
          }
        });
  }

  private String newName() {
    return "http-" + ++names;
  }

  private Request.Acquire newAcquire(boolean withId) {
    String name = newName();
    boolean exclusive = random.nextBoolean();
    return new Request.Acquire(
        session,
        session == 0 ? TTL_MILLIS : 0,
        withId ? RequestId.of(name) : null,
        LOCKS.get(exclusive ? 0 : 1),
        name,
        exclusive ? AcquireMode.exclusive() : AcquireMode.semaphore(PERMITS, 1),
        0);
  }

  /** An acquire that brings no session opens one, and its retry finds that session. */
  private void open() {
    Request.Acquire acquire = newAcquire(true);
    ask(
        acquire,
        first -> {
          if (first instanceof Reply.Granted grant) {
            session = grant.session();
            repeat(acquire, first, () -> release(acquire, grant));
          } else {
            next();
          }
        });
  }

  private void acquire() {
    Request.Acquire acquire = newAcquire(true);
    ask(
        acquire,
        first -> {
          if (first instanceof Reply.Granted grant) {
            flood(
                random.nextBoolean(), () -> repeat(acquire, first, () -> release(acquire, grant)));
          } else {
            repeat(acquire, first, this::next);
          }
        });
  }

  /** The hold is left to the service, until {@link #keepAtTheLastMoment}. */
  private void acquireTimed() {
    String name = newName();
    long holdMillis = SeededRandom.between(random, 1, 500);
    AcquireMode mode = AcquireMode.semaphore(PERMITS, 1);
    calls.once(
        new Request.Acquire(
            session, 0, RequestId.of(name), 0, LOCKS.get(2), name, mode, 0, holdMillis, null, null),
        reply -> next());
  }

  /** A release with {@code keepMillis} that is in flight when the leader ends the hold. */
  private void keepAtTheLastMoment(Stake hold) {
    long endNanos = (hold.asked.holdMillis() + hold.session.ttlMillis()) * 1_000_000;
    RequestId id = RequestId.of(newName());
    Request release =
        new Request.Release(
            hold.session.id(), id, 0, LOCKS.get(2), hold.asked.name(), hold.token, KEEP_MILLIS);
    cluster.later(endNanos - random.nextInt(LAST_NANOS), () -> calls.once(release, reply -> {}));
  }

  /** It cannot be repeated, so after an unknown outcome the session is given up. */
  private void acquireWithoutId() {
    Request.Acquire acquire = newAcquire(false);
    calls.once(
        acquire,
        reply -> {
          if (reply instanceof Reply.Granted grant) {
            world.coverage().mark("retry: granted without a request id");
            release(acquire, grant);
            return;
          }
          if (reply instanceof Reply.Failed failed && !failed.error().definite()) {
            session = 0;
          }
          next();
        });
  }

  private void release(Request.Acquire acquire, Reply.Granted grant) {
    Request release =
        new Request.Release(
            session, RequestId.of(newName()), grant.lock(), acquire.owner(), grant.token());
    ask(
        release,
        first -> {
          if (!(first instanceof Reply.Released)) {
            world.violate("retry", release + " of a current hold gets " + first);
          } else if (random.nextInt(3) == 0) {
            flood(false, () -> repeat(release, first, this::next));
          } else if (random.nextInt(3) == 0) {
            flood(true, () -> repeatOutsideWindow(release, first));
          } else {
            next();
          }
        });
  }

  /** Goes on with the final answer, or starts over if the session has ended. */
  private void ask(Request request, Consumer<Reply> then) {
    calls.insist(
        request,
        reply -> {
          if (reply instanceof Reply.Failed failed && failed.error() == ErrorCode.SESSION_EXPIRED) {
            session = 0;
            next();
          } else {
            then.accept(reply);
          }
        });
  }

  private void repeat(Request request, Reply first, Runnable then) {
    ask(
        request,
        again -> {
          world.coverage().mark("retry: answered request repeated");
          if (!gist(again).equals(gist(first))) {
            world.violate("retry", request + " got " + first + ", and its retry " + again);
          }
          then.run();
        });
  }

  /** The answer may be forgotten, but the request does not run again. */
  private void repeatOutsideWindow(Request request, Reply first) {
    ask(
        request,
        again -> {
          if (gist(again).equals(ErrorCode.REQUEST_TOO_OLD.name())) {
            world.coverage().mark("retry: refused as too old");
          } else if (!gist(again).equals(gist(first))) {
            world.violate("retry", request + " got " + first + ", and its late retry " + again);
          }
          next();
        });
  }

  private static String gist(Reply reply) {
    if (reply instanceof Reply.Granted grant) {
      return "token " + grant.token() + " in session " + grant.session();
    }
    return reply instanceof Reply.Failed failed ? failed.error().name() : reply.kind().name();
  }

  /**
   * Sometimes sends more other requests than the window holds. Below the newest feature level every
   * request uses the window up.
   */
  private void flood(boolean withIds, Runnable then) {
    if (floodsLeft == 0 || cluster.ledger().level() < Limits.FEATURE_LEVEL) {
      then.run();
      return;
    }
    floodsLeft--;
    // From here on a delayed attempt of a hold that has ended is outside the window.
    granted.retainAll(cluster.ledger().open().stream().map(it -> it.asked.name()).toList());
    burst(
        window + 1,
        withIds,
        () -> {
          world.coverage().mark("retry: after more than " + window + " other requests");
          then.run();
        });
  }

  private void burst(long left, boolean withIds, Runnable then) {
    if (left <= 0) {
      then.run();
      return;
    }
    int[] open = {BURST};
    for (int i = 0; i < BURST; i++) {
      @Nullable RequestId id = withIds ? RequestId.of(newName()) : null;
      calls.insist(
          new Request.Release(session, id, "http-none", "http-other", WRONG_TOKEN),
          reply -> {
            if (--open[0] == 0) {
              burst(left - BURST, withIds, then);
            }
          });
    }
  }

  /** One request has one hold, also if a peer sent it to several leaders. */
  @Override
  public void began(Stake stake, Entry entry) {
    if (LOCKS.contains(stake.lock.value()) && !granted.add(stake.asked.name())) {
      world.violate("retry", "a request takes effect again: " + stake);
    }
    if (stake.lock.value().equals(LOCKS.get(2))) {
      keepAtTheLastMoment(stake);
    }
  }
}
