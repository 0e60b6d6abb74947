package io.holdfast.checker.cli;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A short run of a lock with leases, and a brute force that shares no code with the checker. */
final class LeaseRun {
  /** The units, by the power of ten that makes nanoseconds of them. */
  static final Map<String, Integer> UNITS =
      new TreeMap<>(Map.of("ns", 0, "us", 3, "ms", 6, "s", 9));

  private static final int CLIENTS = 3;
  private static final int CALLS = 12;
  private static final int NOBODY = -1;

  /** Times are in milliseconds, and all differ. */
  private record Call(
      int client, String function, String outcome, long token, long sent, long answered) {
    boolean is(String type) {
      return outcome.equals(type);
    }

    boolean acquires() {
      return function.equals("tryAcquire");
    }
  }

  private record Lock(int holder, long token, long until, long now) {}

  private final List<Call> calls = new ArrayList<>();
  private final long ttl;
  private final boolean ttlInRequest;
  private final boolean records;

  /** In about half of the runs, the service ends leases early or accepts any release. */
  LeaseRun(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    ttl = new long[] {2_000, 5_000, 30_000}[random.nextInt(3)];
    ttlInRequest = random.nextBoolean();
    records = random.nextBoolean();
    int fault = random.nextInt(6);
    long kept = fault == 0 ? ttl / 10 : fault == 1 ? ttl / 2 : ttl;
    long[] tokens = new long[CLIENTS];
    long[] idleFrom = new long[CLIENTS];
    Set<Long> taken = new HashSet<>();
    int holder = NOBODY;
    long last = 0;
    long until = 0;
    long now = ttl;
    while (calls.size() < CALLS) {
      now += 1 + random.nextLong(ttl / 2);
      int client = random.nextInt(CLIENTS);
      long sent = now - 1 - random.nextLong(ttl / 5);
      long answered = now + 1 + random.nextLong(ttl / 5);
      if (sent <= idleFrom[client] || !taken.add(sent) || !taken.add(answered)) {
        continue;
      }
      idleFrom[client] = answered;
      holder = now >= until ? NOBODY : holder;
      boolean acquires = tokens[client] == 0;
      boolean releases = !acquires && random.nextInt(3) > 0;
      boolean ok = acquires ? holder == NOBODY : holder == client || (releases && fault == 2);
      boolean lost = random.nextInt(10) == 0;
      long token = acquires && ok ? ++last : tokens[client];
      if (ok) {
        holder = releases ? NOBODY : client;
        until = now + kept;
      }
      tokens[client] = ok && !releases && !lost ? token : 0;
      String function = acquires ? "tryAcquire" : releases ? "release" : "keepAlive";
      calls.add(
          new Call(
              client,
              function,
              lost && !calls.isEmpty() ? "info" : ok ? "ok" : "fail",
              token,
              sent,
              answered));
    }
  }

  /** The history as JSON Lines. With the TTL's unit {@code text}, each value names its own. */
  String written(boolean tokens, String ttlUnit, String timeUnit) {
    String length = ttlUnit.equals("text") ? "'" + in("s", ttl) + "s'" : in(ttlUnit, ttl);
    Map<Long, String> lines = new TreeMap<>();
    for (Call call : calls) {
      List<String> request = new ArrayList<>();
      List<String> result = new ArrayList<>();
      if (tokens) {
        (call.acquires() ? result : request).add("'token':" + call.token());
      }
      if (call.acquires()) {
        (ttlInRequest ? request : result).add("'ttl':" + length);
      }
      String head = "{'process':" + call.client() + ",'f':'" + call.function() + "',";
      String output = value(call.is("ok") ? result : List.of());
      String sent = in(timeUnit, call.sent());
      String answered = in(timeUnit, call.answered());
      if (records) {
        lines.put(
            call.sent(),
            head
                + "'outcome':'%s','input':%s,'output':%s,'start':%s,'end':%s}"
                    .formatted(call.outcome(), value(request), output, sent, answered));
      } else {
        lines.put(call.sent(), head + event("invoke", value(request), sent));
        lines.put(call.answered(), head + event(call.outcome(), output, answered));
      }
    }
    return String.join("\n", lines.values()).replace('\'', '"');
  }

  private static String event(String type, String value, String time) {
    return "'type':'" + type + "','value':" + value + ",'time':" + time + "}";
  }

  private static String value(List<String> fields) {
    return fields.isEmpty() ? "null" : "{" + String.join(",", fields) + "}";
  }

  private static String in(String unit, long millis) {
    return BigDecimal.valueOf(millis, UNITS.getOrDefault(unit, 0) - 6)
        .stripTrailingZeros()
        .toPlainString();
  }

  /** Whether each call can be given an instant, trying every order and every expiry. */
  boolean isLinearizable(boolean tokens) {
    return fits(new Lock(NOBODY, 0, 0, 0), calls, tokens);
  }

  private boolean fits(Lock lock, List<Call> left, boolean tokens) {
    if (left.stream().allMatch(it -> it.is("info"))) {
      return true;
    }
    if (left.stream().anyMatch(it -> !it.is("info") && it.answered() < lock.now())) {
      return false;
    }
    for (Call call : left) {
      List<Call> rest = new ArrayList<>(left);
      rest.remove(call);
      if (after(lock, call, tokens).stream().anyMatch(next -> fits(next, rest, tokens))) {
        return true;
      }
    }
    return lock.holder() != NOBODY
        && fits(
            new Lock(NOBODY, lock.token(), 0, Math.max(lock.now(), lock.until())), left, tokens);
  }

  private List<Lock> after(Lock lock, Call call, boolean tokens) {
    long now = Math.max(lock.now(), call.sent());
    boolean own = lock.holder() == call.client() && (!tokens || lock.token() == call.token());
    boolean possible = call.acquires() ? lock.holder() == NOBODY : own;
    if (possible == call.is("fail")) {
      return List.of();
    }
    if (call.is("fail")) {
      return List.of(new Lock(lock.holder(), lock.token(), lock.until(), now));
    }
    if (call.function().equals("release")) {
      return List.of(new Lock(NOBODY, lock.token(), 0, now));
    }
    // A holder that never heard of its grant knows no TTL by which a renewal could extend it.
    boolean promises = call.is("ok") && (call.acquires() || lock.until() > 0);
    long until = Math.max(lock.until(), promises ? call.sent() + ttl : 0);
    long token = call.acquires() && call.is("info") ? lock.token() + 1 : call.token();
    return tokens && call.acquires() && token <= lock.token()
        ? List.of()
        : List.of(new Lock(call.client(), token, until, now));
  }
}
