package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.RequestId;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.Request;
import io.holdfast.locks.command.TimedHold;
import io.holdfast.locks.view.HoldView;
import io.holdfast.locks.view.WaitView;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Commands drawn from small spaces, so that they meet: few sessions, owners and locks, request ids
 * that repeat, tokens that are right more often than not.
 */
public final class RandomCommands {
  private static final String[] LOCKS = {"a", "b", "b/1", "c", "d/e", "s1", "s2", "é", "z"};
  private static final String[] OWNERS = {"o", "p", "owner-three"};
  private static final Limit[] TURNED = {
    Limit.SESSIONS,
    Limit.LOCKS,
    Limit.WAITERS_PER_LOCK,
    Limit.HOLDERS_PER_LOCK,
    Limit.HOLDS_PER_SESSION,
    Limit.WAITS_PER_SESSION,
    Limit.LOCKS_PER_REQUEST,
    Limit.VALUE_BYTES,
    Limit.OWNER_BYTES,
    Limit.CACHED_ANSWERS,
    Limit.CACHED_KEYS,
    Limit.ENDED_SESSIONS,
    Limit.ADMIN_ANSWERS
  };

  private final Random random;
  private final List<Long> sessions = new ArrayList<>();
  private final TreeMap<String, Command> lastOf = new TreeMap<>();
  private final int activatedAt;
  private int count;
  private long sequence = 1;
  private long nonce;

  public RandomCommands(long seed) {
    this(seed, Integer.MAX_VALUE);
  }

  /**
   * @param activatedAt how many commands come before the feature level is raised
   */
  RandomCommands(long seed, int activatedAt) {
    random = new Random(seed);
    this.activatedAt = activatedAt;
  }

  public void opened(long session) {
    if (!sessions.contains(session)) {
      sessions.add(session);
    }
  }

  public Command next(LockStateMachine machine, long term) {
    sessions.removeIf(id -> machine.sessions().find(id).isEmpty() && random.nextInt(20) == 0);
    if (machine.capacity().counts().sessions() > 7) {
      return new Command.CloseSession(session());
    }
    if (++count == activatedAt) {
      return new Command.Activate(CommandCodec.LEVEL_MAX);
    }
    List<TimedHold> timed = machine.timers().timedHolds();
    if (!timed.isEmpty() && random.nextInt(20) == 0) {
      HoldRef due = timed.get(random.nextInt(timed.size())).hold();
      HoldRef gone = new HoldRef(lock(), token());
      return new Command.EndHolds(
          random.nextInt(4) == 0 ? term + 1 : term, List.of(gone, due), random.nextBoolean());
    }
    if (isActive() && random.nextInt(25) == 0) {
      long previous = machine.timers().timeRecordedAt() + (random.nextInt(5) == 0 ? 1 : 0);
      return new Command.RecordTime(previous, random.nextInt(20), random.nextInt(5_000));
    }
    if (isActive() && random.nextInt(30) == 0) {
      LockName lock = random.nextInt(50) == 0 ? lock() : LockName.of("s1");
      return new Command.Resize("r" + (count - random.nextInt(60)), lock, 1 + random.nextInt(6));
    }
    if (isActive() && random.nextInt(12) == 0) {
      long session = session();
      List<WaitView> waits = machine.sessions().waits(session);
      return new Command.Overtake(
          session,
          waits.isEmpty()
              ? RequestId.of(sequence)
              : waits.get(random.nextInt(waits.size())).request());
    }
    int dice = random.nextInt(1000);
    if (dice < 400) {
      return remember("acquire", acquire());
    } else if (dice < 480) {
      return remember("all", acquireAll());
    } else if (dice < 720) {
      return remember("release", release(machine));
    } else if (dice < 770) {
      return new Command.CancelWait(session(), waiting(machine), reason());
    } else if (dice < 800) {
      return remember("publish", publish(machine));
    } else if (dice < 860) {
      return repeat(machine);
    } else if (dice < 920) {
      return open(machine);
    } else if (dice < 945) {
      return new Command.CloseSession(
          session(), Command.Closing.values()[isActive() ? random.nextInt(3) : 0]);
    } else if (dice < 965) {
      return expire(term);
    } else if (dice < 975) {
      return force(machine);
    } else if (dice < 990) {
      return new Command.Forget(lock());
    } else if (dice < 998) {
      return configure();
    }
    return new Command.RaiseTokenFloor(1 + random.nextInt(5));
  }

  private Command remember(String what, Command command) {
    lastOf.put(what + random.nextInt(6), command);
    return command;
  }

  private Command repeat(LockStateMachine machine) {
    if (lastOf.isEmpty()) {
      return open(machine);
    }
    List<Command> before = new ArrayList<>(lastOf.values());
    return before.get(random.nextInt(before.size()));
  }

  private Command open(LockStateMachine machine) {
    boolean fresh = random.nextInt(3) > 0;
    String word = "nonce" + (fresh ? nonce++ : Math.max(0, nonce - random.nextInt(8)));
    String principal = random.nextInt(5) == 0 ? "eve" : "";
    boolean tellsAddress = principal.isEmpty() && Feature.ADDRESSES.isIn(machine.level());
    String address = tellsAddress ? "10.0.0." + random.nextInt(3) : "";
    return new Command.OpenSession(
        word, 1 + random.nextInt(100_000_000), "host", principal, address);
  }

  private Command expire(long term) {
    TreeSet<Long> ids = new TreeSet<>();
    for (int count = random.nextInt(3); count >= 0; count--) {
      ids.add(session());
    }
    return new Command.ExpireSessions(random.nextInt(4) == 0 ? term + 1 : term, List.copyOf(ids));
  }

  private Command configure() {
    Limit limit = TURNED[random.nextInt(TURNED.length)];
    long value =
        random.nextInt(3) > 0 ? limit.defaultValue() : Math.max(limit.min(), random.nextInt(8));
    return new Command.Configure(List.of(new Command.Setting(limit, value)));
  }

  private Command acquire() {
    LockName lock = lock();
    return TestCommands.acquire(
        request(), lock, owner(), mode(lock), waitMillis(), holdMillis(), actor());
  }

  private Command acquireAll() {
    TreeMap<LockName, Command.Item> items = new TreeMap<>();
    for (int count = random.nextInt(3); count >= 0; count--) {
      LockName lock = lock();
      items.put(lock, new Command.Item(lock, mode(lock)));
    }
    return new Command.AcquireAll(
        request(),
        owner(),
        List.copyOf(items.values()),
        waitMillis(),
        holdMillis(),
        actor(),
        List.of());
  }

  private boolean isActive() {
    return count > activatedAt;
  }

  private long holdMillis() {
    return isActive() && random.nextInt(4) == 0 ? 1 + random.nextInt(1_000) : 0;
  }

  private long keepMillis() {
    return isActive() && random.nextInt(4) == 0 ? 1 + random.nextInt(90_000_000) : 0;
  }

  private @Nullable String actor() {
    return isActive() && random.nextInt(4) > 0 ? "actor" + random.nextInt(3) : null;
  }

  /** Usually a lock that is held, sometimes any lock. */
  private Command release(LockStateMachine machine) {
    List<TimedHold> kept = machine.timers().timedHolds().stream().filter(TimedHold::kept).toList();
    if (!kept.isEmpty() && random.nextInt(4) == 0) {
      TimedHold one = kept.get(random.nextInt(kept.size()));
      Request request =
          new Request(random.nextInt(4) == 0 ? session() : one.session(), requestId(), 0);
      return new Command.Release(
          request,
          one.hold().lock(),
          owner(),
          one.hold().token(),
          0,
          null,
          null,
          random.nextBoolean(),
          false);
    }
    long session = session();
    List<HoldView> held = machine.sessions().holds(session);
    if (held.isEmpty() || random.nextInt(10) == 0) {
      return TestCommands.release(request(), lock(), owner(), token());
    }
    HoldView one = held.get(random.nextInt(held.size()));
    return new Command.Release(
        new Request(session, requestId(), 0),
        one.lock(),
        one.holder().owner(),
        one.holder().token(),
        keepMillis(),
        null,
        null,
        isActive() && random.nextBoolean(),
        isActive() && random.nextInt(4) == 0);
  }

  private Command force(LockStateMachine machine) {
    if (!isActive()) {
      return new Command.ForceRelease("n" + random.nextInt(30), lock());
    }
    LockName lock = lock();
    long last = machine.locks().find(lock).map(view -> view.lastToken()).orElse(0L);
    FencingToken token =
        random.nextInt(3) > 0 ? null : new FencingToken(Math.max(1, last - random.nextInt(2)));
    return new Command.ForceRelease("n" + random.nextInt(100), lock, token, random.nextInt(4) > 0);
  }

  private Command publish(LockStateMachine machine) {
    long session = session();
    List<HoldView> held = machine.sessions().holds(session);
    LockValue value = LockValue.of(new byte[random.nextInt(10)]);
    if (held.isEmpty()) {
      return new Command.Publish(request(), lock(), owner(), token(), value);
    }
    HoldView one = held.get(random.nextInt(held.size()));
    return new Command.Publish(
        new Request(session, requestId(), 0),
        one.lock(),
        one.holder().owner(),
        one.holder().token(),
        value);
  }

  private RequestId waiting(LockStateMachine machine) {
    for (long session : sessions) {
      List<WaitView> waits = machine.sessions().waits(session);
      if (!waits.isEmpty() && random.nextBoolean()) {
        return waits.get(random.nextInt(waits.size())).request();
      }
    }
    return requestId();
  }

  private Command.CancelReason reason() {
    return random.nextBoolean() ? Command.CancelReason.TIMEOUT : Command.CancelReason.CANCELLED;
  }

  private long session() {
    return sessions.isEmpty() || random.nextInt(50) == 0
        ? 1 + random.nextInt(20)
        : sessions.get(random.nextInt(sessions.size()));
  }

  private Request request() {
    RequestId id = requestId();
    long mark = 0;
    if (id instanceof RequestId.Sequence own && random.nextInt(4) == 0) {
      mark = Math.max(0, own.number() - random.nextInt(30));
    }
    return new Request(session(), id, mark);
  }

  private RequestId requestId() {
    if (random.nextInt(4) == 0) {
      return RequestId.of("key" + random.nextInt(400));
    }
    long back = random.nextInt(8) == 0 ? random.nextInt(40) : 0;
    return RequestId.of(Math.max(1, sequence++ - back));
  }

  private long waitMillis() {
    int dice = random.nextInt(4);
    return dice == 0 ? Command.NO_WAIT : dice == 1 ? Command.WAIT_FOR_EVER : random.nextInt(1000);
  }

  private LockName lock() {
    return LockName.of(LOCKS[random.nextInt(LOCKS.length)]);
  }

  private String owner() {
    return OWNERS[random.nextInt(OWNERS.length)];
  }

  private FencingToken token() {
    return new FencingToken(1 + random.nextInt(50));
  }

  private AcquireMode mode(LockName lock) {
    boolean semaphore = lock.value().startsWith("s") != (random.nextInt(20) == 0);
    if (semaphore) {
      int limit = random.nextInt(15) == 0 ? 4 : 3;
      return AcquireMode.semaphore(limit, 1 + random.nextInt(3));
    }
    return random.nextInt(3) == 0 ? AcquireMode.shared() : AcquireMode.exclusive();
  }
}
