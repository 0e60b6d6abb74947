package io.holdfast.chaos.sim.clients;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.LockOrder;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.checks.ClockBounds;
import io.holdfast.chaos.sim.checks.ResponseCheck;
import io.holdfast.chaos.sim.checks.TimedEnds;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Limit;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Draws requests of every kind on a few locks of its own, and sends any earlier one again at any
 * time, to any peer. It never waits for a response and expects none in particular: {@link
 * ResponseCheck} judges them. Each run has its own mix of kinds.
 */
public final class RequestGenerator implements Ledger.Listener {
  private static final long MILLI = 1_000_000;
  private static final long KEEP_ALIVE_MILLIS = 400;
  private static final int SESSIONS = 3;
  private static final int IN_FLIGHT_MAX = 48;
  private static final int BURST = 20;
  private static final int RECENT = 8;

  /** Holds and waits together; less than a read lists and than any limit of a lock. */
  private static final int STAKES_MAX = 40;

  /** The share of arguments that are wrong or unusual. */
  private static final double ODD = 0.04;

  private record Past(String principal, Request request) {}

  private final Cluster cluster;
  private final RandomGenerator random;
  private final String prefix;

  /** The first is mostly used as a semaphore, the others as locks. */
  private final List<String> locks;

  private final ResponseCheck check;
  private final List<Runnable> mix = new ArrayList<>();
  private final List<Past> past = new ArrayList<>();
  private final List<Stake> everHeld = new ArrayList<>();
  private final Map<Long, Long> numbers = new HashMap<>();
  private final double numberedShare;
  private long names;
  private boolean flooded;

  public RequestGenerator(
      SimWorld world, Cluster cluster, ClockBounds clocks, RandomGenerator random) {
    this.cluster = cluster;
    this.random = random;
    // Not a fixed name: a restored cluster has the locks and request ids of the old one.
    this.prefix = "any-" + Integer.toHexString(random.nextInt()) + "/";
    this.locks = List.of(prefix + "a", prefix + "b", prefix + "c");
    this.check = new ResponseCheck(world, cluster, clocks, locks);
    this.numberedShare = SeededRandom.oneOf(random, 0.1, 0.5, 0.9);
    cluster.ledger().listen(this);
  }

  /**
   * @param dense whether it sends several times as many requests, and lets crowds share a lock
   */
  public void start(boolean dense) {
    add(10, () -> send(acquire(session())));
    add(8, this::repeat);
    add(7, () -> send(release(stake(it -> it.isHold() && isUntimed(it)))));
    add(2, () -> send(acquireAll()));
    add(2, () -> send(cancel(stake(it -> !it.isHold()))));
    add(2, () -> send(publish(stake(Stake::isHold))));
    add(3, () -> send(read()));
    add(2, () -> send(administer()));
    add(1, () -> send(random.nextInt(3) == 0 ? close() : acquire(0)));
    add(1, this::flood);
    add(dense ? 1 : 0, this::crowd);
    step(dense ? 20 : SeededRandom.oneOf(random, 50, 100, 200));
    keepAlive();
  }

  private void add(int weight, Runnable kind) {
    mix.addAll(Collections.nCopies(weight * SeededRandom.oneOf(random, 1, 2, 2, 4), kind));
  }

  private void step(int pauseMillisMax) {
    cluster.later(random.nextLong(pauseMillisMax * MILLI), () -> step(pauseMillisMax));
    if (check.inFlight() > IN_FLIGHT_MAX || (past.isEmpty() && !isConfigured())) {
      return;
    }
    List<Long> living = check.sessions(true);
    if (living.isEmpty() || (living.size() < SESSIONS && random.nextInt(4) == 0)) {
      String owner = odd() ? oversized(Limit.METADATA_BYTES) : newName();
      send(new Request.OpenSession(newName(), ttlMillis(), owner));
    } else if (living.size() > 2 * SESSIONS || stakes().size() > STAKES_MAX) {
      send(new Request.CloseSession(any(living)));
    } else {
      any(mix).run();
    }
  }

  /** The model knows the limits of the run and no others. */
  private boolean isConfigured() {
    LockStateMachine state = cluster.leader().map(ServicePeer::machine).orElse(null);
    return state != null
        && cluster.tenancy().limits().entrySet().stream()
            .allMatch(it -> state.capacity().limits().get(it.getKey()) == it.getValue());
  }

  private void keepAlive() {
    for (long session : check.sessions(true)) {
      check.send(peer(), check.principalOf(session), new Request.KeepAlive(session));
    }
    cluster.later(KEEP_ALIVE_MILLIS * MILLI, this::keepAlive);
  }

  private ServicePeer peer() {
    ServicePeer any = any(cluster.peers());
    return random.nextBoolean() ? any : cluster.leader().orElse(any);
  }

  private void send(Request request) {
    boolean own = request.session() != 0 && !odd();
    String principal = own ? check.principalOf(request.session()) : principal(request);
    check.send(peer(), principal, request);
    // Without an id, an acquire that is sent again is a new one.
    if (request.requestId() != null
        || !request.op().isGrowing()
        || request instanceof Request.OpenSession) {
      past.add(new Past(principal, request));
      if (random.nextInt(10) == 0) {
        check.send(peer(), principal, request);
      }
    }
  }

  /** The administrator, whom no share binds, opens no session. */
  private String principal(Request request) {
    String special = request.op().isGrowing() ? "other" : cluster.tenancy().administrator();
    return SeededRandom.oneOf(random, "", "", "other", special);
  }

  /** Prefers recent requests and those whose hold or wait lasts. */
  private void repeat() {
    Stake stake = stake(it -> true);
    List<Past> from =
        switch (random.nextInt(3)) {
          case 0 -> past.subList(Math.max(0, past.size() - RECENT), past.size());
          case 1 ->
              past.stream()
                  .filter(it -> stake != null && stake.asked.id().equals(it.request().requestId()))
                  .toList();
          default -> past;
        };
    Past again = any(from.isEmpty() ? past : from);
    check.send(peer(), odd() ? principal(again.request()) : again.principal(), again.request());
  }

  /** Pushes a session's responses out of their window; a window of production size only rarely. */
  private void flood() {
    long window = cluster.tenancy().limit(Limit.CACHED_KEYS);
    if (!flooded && (window < BURST || random.nextInt(16) == 0)) {
      flooded = window > BURST || random.nextBoolean();
      flood(session(), window + 1, random.nextInt(4) != 0);
    }
  }

  private void flood(long session, long left, boolean withIds) {
    long now = check.inFlight() > BURST ? 0 : Math.min(left, BURST);
    for (int i = 0; i < now; i++) {
      RequestId id = withIds ? RequestId.of(newName()) : null;
      Request release = new Request.Release(session, id, prefix + "none", "main", ++names);
      check.send(peer(), check.principalOf(session), release);
    }
    if (left > now) {
      cluster.later(10 * MILLI, () -> flood(session, left - now, withIds));
    }
  }

  /** More holders than a lock searches without an index. */
  private void crowd() {
    String lock = any(locks);
    for (int i = 0; i < BURST && stakes().size() < BURST / 2; i++) {
      long session = session();
      send(new Request.Acquire(session, 0, id(session), lock, newName(), AcquireMode.shared(), -1));
    }
  }

  /** Resizes under waiters, and races the service for the end of a timed hold or wait. */
  @Override
  public void began(Stake stake, Ledger.Entry entry) {
    if (!locks.contains(stake.lock.value())) {
      return;
    }
    if (!stake.isHold() && stake.mode.permits() > 0 && random.nextInt(3) == 0) {
      cluster.later(random.nextLong(50 * MILLI), () -> send(resize(RequestId.of(newName()))));
    }
    long millis = stake.asked.waitMillis();
    Supplier<Request> rival = () -> cancel(stake);
    if (stake.isHold()) {
      everHeld.add(stake);
      millis = stake.asked.holdMillis() == 0 ? 0 : TimedEnds.dueMillis(stake);
      rival = () -> release(stake);
    }
    if (millis > 0 && (stake.isHold() || random.nextBoolean())) {
      Supplier<Request> request = rival;
      cluster.later(
          Math.max(0, millis * MILLI - random.nextLong(3 * MILLI / 2)), () -> send(request.get()));
    }
  }

  /** Most holds with a maximum are left to the service. */
  private boolean isUntimed(Stake hold) {
    return hold.asked.holdMillis() == 0 || odd();
  }

  /**
   * @param session 0 to open one
   */
  private Request acquire(long session) {
    String lock = any(locks);
    AcquireMode mode = random.nextInt(3) == 0 ? AcquireMode.shared() : AcquireMode.exclusive();
    if (lock.equals(locks.get(0)) != odd()) {
      int limit = odd() ? oddLimit() : 3;
      mode = AcquireMode.semaphore(limit, Math.min(limit, SeededRandom.oneOf(random, 1, 1, 2, 3)));
    }
    if (session == 0) {
      RequestId id = odd() ? RequestId.of(1) : RequestId.of(newName());
      return new Request.Acquire(
          0, ttlMillis(), id, lock, newName(), mode, Math.max(-1, waitMillis()));
    }
    RequestId id = id(session);
    return new Request.Acquire(
        session,
        0,
        id,
        acknowledged(id),
        lock,
        owner(),
        mode,
        waitMillis(),
        holdMillis(),
        waiter(),
        null);
  }

  private Request acquireAll() {
    long session = session();
    RequestId id = id(session);
    List<String> set = new ArrayList<>(locks.subList(1, locks.size()));
    if (random.nextInt(4) == 0) {
      set.add(any(locks));
    }
    if (random.nextBoolean()) {
      Collections.reverse(set);
    }
    return new Request.AcquireAll(
        session, id, acknowledged(id), set, owner(), waitMillis(), holdMillis(), waiter(), null);
  }

  /** Sometimes of an ended hold, or of one that another session or client has. */
  private Request release(@Nullable Stake wanted) {
    Stake hold = odd() ? cluster.ledger().anyHold(random).orElse(wanted) : wanted;
    if (hold == null || random.nextInt(8) == 0) {
      if (everHeld.isEmpty()) {
        return acquire(session());
      }
      hold = any(everHeld.subList(Math.max(0, everHeld.size() - RECENT), everHeld.size()));
    }
    long session = sessionOf(hold);
    RequestId id = id(session);
    boolean keeps = random.nextInt(hold.asked.holdMillis() > 0 ? 2 : 12) == 0;
    return new Request.Release(
        session,
        id,
        acknowledged(id),
        hold.lock.value(),
        "main",
        hold.token,
        keeps ? 1 + random.nextInt(500) : 0,
        null,
        null,
        hold.isDelay && random.nextBoolean(),
        false);
  }

  private Request publish(@Nullable Stake hold) {
    if (hold == null) {
      return acquire(session());
    }
    long session = sessionOf(hold);
    RequestId id = newId(session);
    String value = random.nextInt(8) == 0 ? oversized(Limit.VALUE_BYTES) : newName();
    return new Request.Publish(
        session,
        id,
        acknowledged(id),
        hold.lock.value(),
        "main",
        hold.token + (odd() ? 1 : 0),
        value);
  }

  /** Of a wait, or of any earlier request. */
  private Request cancel(@Nullable Stake wait) {
    Request earlier = any(past).request();
    RequestId id = earlier.requestId();
    if ((wait == null || random.nextInt(4) == 0) && id != null && earlier.session() != 0) {
      return new Request.CancelWait(earlier.session(), id);
    }
    return wait == null
        ? acquire(session())
        : new Request.CancelWait(sessionOf(wait), wait.asked.id());
  }

  private Request read() {
    Stake hold = everHeld.isEmpty() || random.nextBoolean() ? stake(Stake::isHold) : any(everHeld);
    LockOrder order = SeededRandom.oneOf(random, LockOrder.values());
    String after = order == LockOrder.NAME && random.nextBoolean() ? any(locks) : "";
    return SeededRandom.<Request>oneOf(
        random,
        new Request.GetLock(any(locks), random.nextBoolean()),
        new Request.Check(
            hold == null ? any(locks) : hold.lock.value(), hold == null ? 1 : hold.token, false),
        new Request.ListLocks(prefix, order, after, 1 + random.nextInt(locks.size()), false),
        new Request.GetSession(session(), false),
        new Request.Attach(session()));
  }

  private Request administer() {
    RequestId id =
        odd() ? RequestId.of(1) : random.nextInt(4) == 0 ? null : RequestId.of(newName());
    if (odd()) {
      id = any(past).request().requestId();
      id = id instanceof RequestId.Key text && text.key().startsWith(prefix) ? id : null;
    }
    return switch (random.nextInt(5)) {
      case 0, 1 -> resize(id);
      case 2, 3 -> new Request.Forget(any(locks));
      default -> force(id);
    };
  }

  private Request close() {
    return new Request.CloseSession(session(), random.nextBoolean(), random.nextInt(4) == 0);
  }

  /** Below its level, a token is refused. */
  private Request force(@Nullable RequestId id) {
    boolean now = random.nextBoolean();
    List<Stake> holds = stakes().stream().filter(Stake::isHold).toList();
    if (holds.isEmpty()
        || random.nextBoolean()
        || !Feature.REVOCATION_DELAY.isIn(cluster.ledger().level())) {
      return new Request.ForceRelease(any(locks), id, 0, now);
    }
    Stake hold = any(holds);
    return new Request.ForceRelease(hold.lock.value(), id, hold.token + (odd() ? 1 : 0), now);
  }

  private Request resize(@Nullable RequestId id) {
    int limit = odd() ? oddLimit() : 1 + random.nextInt(4);
    return new Request.Resize(odd() ? any(locks) : locks.get(0), limit, id);
  }

  private List<Stake> stakes() {
    return cluster.ledger().open().stream().filter(it -> locks.contains(it.lock.value())).toList();
  }

  private @Nullable Stake stake(Predicate<Stake> which) {
    List<Stake> stakes = stakes().stream().filter(which).toList();
    return stakes.isEmpty() ? null : any(stakes);
  }

  /** Mostly a living one. */
  private long session() {
    List<Long> living = check.sessions(true);
    List<Long> ended = check.sessions(false);
    return any(living.isEmpty() || (odd() && !ended.isEmpty()) ? ended : living);
  }

  private long sessionOf(Stake stake) {
    return locks.contains(stake.lock.value()) && !odd() ? stake.session.id() : session();
  }

  /** Sometimes one that an earlier request had, in this session or another. */
  private @Nullable RequestId id(long session) {
    return odd() ? any(past).request().requestId() : newId(session);
  }

  private @Nullable RequestId newId(long session) {
    if (random.nextInt(8) == 0) {
      return null;
    }
    return SeededRandom.chance(random, numberedShare)
        ? RequestId.of(numbers.merge(session, odd() ? 5L : 1L, Long::sum))
        : RequestId.of(newKey());
  }

  /** Some resemble the ids that peers generate, which have a window of their own. */
  private String newKey() {
    return names % 4 == 0 ? "http-" + ++names : newName();
  }

  private long acknowledged(@Nullable RequestId id) {
    return id instanceof RequestId.Sequence it && random.nextInt(8) == 0
        ? Math.max(0, it.number() + 1 - random.nextInt(RECENT))
        : 0;
  }

  private long ttlMillis() {
    return odd() ? 999 : SeededRandom.oneOf(random, 1_000L, 2_000L, Tenancy.TTL_CEILING_MILLIS);
  }

  private long waitMillis() {
    return odd() ? -2 : SeededRandom.oneOf(random, 0L, -1L, -1L, 1L + random.nextInt(600));
  }

  private long holdMillis() {
    return random.nextInt(12) == 0 ? 1 + random.nextInt(500) : 0;
  }

  private @Nullable String waiter() {
    return random.nextInt(4) == 0 ? null : "thread-" + random.nextInt(2);
  }

  private String owner() {
    return odd() ? oversized(Limit.OWNER_BYTES) : newName();
  }

  private int oddLimit() {
    int max = (int) Limit.SEMAPHORE_LIMIT.defaultValue();
    return SeededRandom.oneOf(random, 1, 2, max, max + 1);
  }

  /** A unique text at a limit, or just above it. */
  private String oversized(Limit limit) {
    String name = newName();
    return name + "x".repeat((int) limit.defaultValue() - name.length() + random.nextInt(2));
  }

  private String newName() {
    return prefix + ++names;
  }

  private boolean odd() {
    return SeededRandom.chance(random, ODD);
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }
}
