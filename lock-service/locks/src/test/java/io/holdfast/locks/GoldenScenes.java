package io.holdfast.locks;

import static io.holdfast.locks.command.Command.NO_WAIT;
import static io.holdfast.locks.command.Command.WAIT_FOR_EVER;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.command.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Directed commands for golden logs: the rules of a level that random commands rarely reach. */
final class GoldenScenes {
  private static final AcquireMode EXCLUSIVE = AcquireMode.exclusive();
  private static final AcquireMode SHARED = AcquireMode.shared();

  private final GoldenCommands log;
  private long number;

  GoldenScenes(GoldenCommands log) {
    this.log = log;
  }

  /** Requests before a rise, and their retries after it, also with other words. */
  void retries(Runnable rise) {
    Client client = client();
    Command.Acquire reworded = client.request("reworded", EXCLUSIVE, NO_WAIT, false);
    log.add(reworded.former());
    HoldRef hold = client.take("published", EXCLUSIVE);
    Request publishing = client.next();
    Request releasing = client.next();
    List<Command> retries = new ArrayList<>(List.of(reworded));
    for (byte value = 1; value <= 2; value++) {
      retries.add(
          new Command.Publish(
              publishing, hold.lock(), "o", hold.token(), LockValue.of(new byte[] {value})));
    }
    HoldRef released = client.take("released", EXCLUSIVE);
    retries.add(release(releasing, released, "o", 0));
    retries.add(release(releasing, released, "other", 0));
    retries.forEach(log::add);
    rise.run();
    retries.forEach(log::add);
    log.digest();
  }

  void rules() {
    cycleWithTimeLimits();
    cycleBehindAMultiLock();
    evictedResponses();
    if (log.has(Feature.SEPARATE_HOLDS)) {
      keepingAboveTheTtlCeiling();
      limit(Limit.STATE_BYTES, Limit.STATE_BYTES.min());
    }
    if (log.has(Feature.CACHING)) {
      cycleBehindATry();
      tryBehindATry();
      resizeThroughACachedHold();
    }
    if (log.has(Feature.JOB_HISTORY)) {
      jobAdministration();
    }
    if (log.has(Feature.RESPONSE_EVICTION)) {
      client("eve").take("charged", EXCLUSIVE);
      log.query("usage=eve");
    }
    log.digest();
  }

  /** The shortest limit is that of a bystander, whose timeout leaves the cycle. */
  private void cycleWithTimeLimits() {
    Client first = client();
    Client second = client();
    first.take("cycle/a", EXCLUSIVE);
    second.take("cycle/b", EXCLUSIVE);
    client().ask("cycle/b", EXCLUSIVE, 300);
    first.ask("cycle/b", EXCLUSIVE, 700);
    second.ask("cycle/a", EXCLUSIVE, WAIT_FOR_EVER);
  }

  private void cycleBehindAMultiLock() {
    Client nesting = client();
    nesting.take("multi/a", EXCLUSIVE);
    client().askAll(WAIT_FOR_EVER, "multi/a", "multi/b");
    Command.Acquire inner = nesting.request("multi/b", EXCLUSIVE, WAIT_FOR_EVER, false);
    log.add(inner);
    if (log.has(Feature.OVERTAKING)) {
      log.query("stall");
      log.add(new Command.Overtake(nesting.session, inner.request().id()));
    }
  }

  /** Retries of a grant that lasts and of one that has ended, after both left their window. */
  private void evictedResponses() {
    limit(Limit.CACHED_KEYS, 1);
    limit(Limit.ADMIN_ANSWERS, 1);
    Client client = client();
    List<Command> requests = new ArrayList<>();
    for (String key : List.of("held", "lost", "last")) {
      requests.add(client.tryWithKey(key, "evicted/" + key));
    }
    requests.add(new Command.ForceRelease("first", LockName.of("evicted/lost"), null, false));
    requests.add(new Command.ForceRelease("second", LockName.of("evicted/none"), null, false));
    requests.forEach(log::add);
    log.digest();
    requests.forEach(log::add);
  }

  private void keepingAboveTheTtlCeiling() {
    limit(Limit.TTL_CEILING_MILLIS, 20_000);
    Client client = client();
    log.add(release(client.next(), client.take("kept", EXCLUSIVE), "o", 30_000));
  }

  private void cycleBehindATry() {
    Client caching = client();
    Client other = client();
    caching.cache("try/cached");
    other.take("try/held", EXCLUSIVE);
    caching.ask("try/held", EXCLUSIVE, WAIT_FOR_EVER);
    client().ask("try/cached", EXCLUSIVE, NO_WAIT);
    other.ask("try/cached", EXCLUSIVE, WAIT_FOR_EVER);
  }

  private void tryBehindATry() {
    client().cache("tries/cached");
    client().askAll(NO_WAIT, "tries/cached", "tries/free");
    client().ask("tries/free", EXCLUSIVE, NO_WAIT);
    client().ask("tries/cached", EXCLUSIVE, NO_WAIT);
  }

  private void resizeThroughACachedHold() {
    AcquireMode permit = AcquireMode.semaphore(2, 1);
    Client caching = client();
    Client holder = client();
    caching.cache("resize/cached");
    holder.take("resize/permits", permit);
    client().take("resize/permits", permit);
    caching.ask("resize/permits", permit, WAIT_FOR_EVER);
    holder.ask("resize/cached", EXCLUSIVE, WAIT_FOR_EVER);
    log.add(new Command.Resize("lower", LockName.of("resize/permits"), 1));
  }

  private void jobAdministration() {
    Client client = client();
    LockName job = LockName.of("job");
    PeriodClaim period = new PeriodClaim(1, 3, "UTC", 1, null);
    HoldRef run =
        granted(
            new Command.Acquire(
                client.next(), job, "o", EXCLUSIVE, NO_WAIT, 0, null, false, List.of(), period));
    FencingToken token = run.token();
    log.add(new Command.Start(client.session, job, token));
    log.add(
        new Command.Release(client.next(), job, "o", token, 0, RunOutcome.FAILED, 1, false, false));
    log.add(new Command.RepairJob("repair", job, 1, period));
    log.digest();
    log.add(new Command.RetireJobs("retire", "job", ""));
    log.add(new Command.ResetJob("reset", job));
  }

  /** Cycles near the bounds of the search, which level 0 sets and counts differently. */
  void longSearches() {
    for (int threads : new int[] {50, 110}) {
      Client asking = client();
      asking.take("outer/" + threads, EXCLUSIVE);
      long session = client().session;
      for (int thread = 0; thread < threads; thread++) {
        Client sharing = new Client(session, "t" + thread);
        sharing.take("shared/" + threads, SHARED);
        sharing.ask("outer/" + threads, SHARED, WAIT_FOR_EVER);
      }
      asking.ask("shared/" + threads, EXCLUSIVE, WAIT_FOR_EVER);
    }
    Client asking = client();
    asking.take("chain/outer", EXCLUSIVE);
    client().take("chain/0", EXCLUSIVE);
    for (int link = 1; link <= 105; link++) {
      Client waiting = client();
      waiting.take("chain/shared", SHARED);
      waiting.take("chain/" + link, EXCLUSIVE);
      waiting.ask(link < 105 ? "chain/" + (link - 1) : "chain/outer", EXCLUSIVE, WAIT_FOR_EVER);
    }
    asking.ask("chain/shared", EXCLUSIVE, WAIT_FOR_EVER);
    log.digest();
  }

  /** The keys that sessions must remember fill a small state, until it refuses a new session. */
  void minimums() {
    for (Client client : List.of(client(), client())) {
      for (int key = 0; key < 260; key++) {
        log.add(client.tryWithKey("k" + key, "x"));
      }
    }
    log.add(new Command.OpenSession("refused", 10_000, "host", "", ""));
    log.digest();
  }

  private void limit(Limit limit, long value) {
    log.add(new Command.Configure(List.of(new Command.Setting(limit, value))));
  }

  private static Command release(Request request, HoldRef hold, String owner, long keepMillis) {
    return new Command.Release(
        request, hold.lock(), owner, hold.token(), keepMillis, null, null, false, false);
  }

  private HoldRef granted(Command.Acquire acquire) {
    return new HoldRef(acquire.lock(), ((CommandResult.Granted) log.add(acquire)).token());
  }

  private Client client() {
    return client("");
  }

  private Client client(String principal) {
    number++;
    CommandResult opened =
        log.add(new Command.OpenSession("n" + number, 10_000, "host", principal, ""));
    return new Client(((CommandResult.SessionOpened) opened).session(), "o");
  }

  /** One thread of a session. Its name is its owner and, where the level has one, its waiter. */
  private final class Client {
    final long session;
    final String name;

    /** Its cached holds, which its later requests say that it uses. */
    final List<HoldRef> using = new ArrayList<>();

    Client(long session, String name) {
      this.session = session;
      this.name = name;
    }

    Request next() {
      return Request.of(session, ++number);
    }

    Command.Acquire request(String lock, AcquireMode mode, long waitMillis, boolean cached) {
      String actor = log.has(Feature.SEPARATE_HOLDS) ? name : null;
      return new Command.Acquire(
          next(), LockName.of(lock), name, mode, waitMillis, 0, actor, cached, using, null);
    }

    Command tryWithKey(String key, String lock) {
      Request request = new Request(session, RequestId.of(key), 0);
      return new Command.Acquire(
          request, LockName.of(lock), name, EXCLUSIVE, NO_WAIT, 0, null, false, using, null);
    }

    HoldRef take(String lock, AcquireMode mode) {
      return granted(request(lock, mode, NO_WAIT, false));
    }

    void cache(String lock) {
      using.add(granted(request(lock, EXCLUSIVE, NO_WAIT, true)));
    }

    void ask(String lock, AcquireMode mode, long waitMillis) {
      log.add(request(lock, mode, waitMillis, false));
    }

    void askAll(long waitMillis, String... locks) {
      List<Command.Item> items =
          Stream.of(locks).map(it -> new Command.Item(LockName.of(it), EXCLUSIVE)).toList();
      log.add(new Command.AcquireAll(next(), name, items, waitMillis, 0, null, using));
    }
  }
}
