package io.holdfast.chaos.sim.clients;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.locks.Limit;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A client that plays short scripts of unusual requests, each in a new session and on new locks,
 * and knows every answer. After a pause, in which leaders change and snapshots are taken, it
 * repeats the last requests of the script and expects the same answers.
 */
public final class CornerCases {
  private static final long TTL_MILLIS = Tenancy.TTL_CEILING_MILLIS;
  private static final int PAUSE_NANOS_MAX = 800_000_000;

  /** More holders than a lock searches without an index. */
  private static final int CROWD = 20;

  /** Fewer than the smallest window of request ids in any run. */
  private static final int REPEATED_MAX = 10;

  /** The request is built when it is due, because it needs the tokens of earlier answers. */
  private record Step(OneShotCalls via, Supplier<Request> request, Predicate<Reply> expected) {}

  private record Answered(Request request, Reply reply) {}

  private final SimWorld world;
  private final Cluster cluster;
  private final Random random;
  private final OneShotCalls own;
  private final OneShotCalls stranger;
  private final Deque<Step> script = new ArrayDeque<>();
  private final Deque<Answered> answered = new ArrayDeque<>();
  private final Map<String, Long> tokenByOwner = new HashMap<>();
  private final Map<String, Long> tokenByLock = new HashMap<>();
  private long session;
  private long names;

  public CornerCases(SimWorld world, Cluster cluster, Random random) {
    this.world = world;
    this.cluster = cluster;
    this.random = random;
    this.own = new OneShotCalls(world, cluster, "corner", random);
    this.stranger = new OneShotCalls(world, cluster, "stranger", random);
  }

  public void start() {
    nextScript();
    keepAlive();
  }

  private void keepAlive() {
    if (session != 0) {
      own.once(new Request.KeepAlive(session), reply -> {});
    }
    cluster.later(TTL_MILLIS * 1_000_000 / 8, this::keepAlive);
  }

  private void nextScript() {
    session = 0;
    script.clear();
    answered.clear();
    cluster.later(random.nextInt(PAUSE_NANOS_MAX), this::open);
  }

  private void open() {
    if (cluster.ledger().level() < Limits.FEATURE_LEVEL) {
      nextScript();
      return;
    }
    own.insist(
        new Request.OpenSession(newName(), TTL_MILLIS, "corner"),
        reply -> {
          if (reply instanceof Reply.SessionOpened opened) {
            session = opened.session();
            List<Runnable> scripts =
                List.of(this::crowd, this::kinds, this::sets, this::foreign, this::cycle);
            scripts.get(random.nextInt(scripts.size())).run();
            play(() -> cluster.later(random.nextInt(PAUSE_NANOS_MAX), this::repeat));
          } else {
            nextScript();
          }
        });
  }

  private void repeat() {
    for (Answered first : answered) {
      String gist = gist(first.reply());
      expect(first::request, again -> gist(again).equals(gist));
    }
    play(
        () -> {
          world.coverage().mark("corner cases: script completed");
          close();
        });
  }

  private static String gist(Reply reply) {
    if (reply instanceof Reply.Granted granted) {
      return "token " + granted.token();
    } else if (reply instanceof Reply.GrantedAll all) {
      return all.grants().toString();
    }
    return reply instanceof Reply.Failed failed ? failed.error().name() : reply.kind().name();
  }

  private void close() {
    own.insist(new Request.CloseSession(session), reply -> nextScript());
  }

  private void play(Runnable then) {
    Step step = script.poll();
    if (step == null) {
      then.run();
      return;
    }
    Request request = step.request().get();
    step.via()
        .insist(
            request,
            reply -> {
              if (step.expected().test(reply)) {
                play(then);
              } else {
                unexpected(request, reply);
              }
            });
  }

  /** Only the limits of the run and the end of the session may change an answer. */
  private void unexpected(Request request, Reply reply) {
    if (fails(ErrorCode.LIMIT_EXCEEDED).or(fails(ErrorCode.SESSION_EXPIRED)).test(reply)) {
      close();
      return;
    }
    own.insist(
        new Request.KeepAlive(session),
        kept -> {
          if (kept instanceof Reply.KeptAlive) {
            world.violate("protocol", request + " is answered with " + reply);
          }
          close();
        });
  }

  /** Many readers share a lock and leave in any order. The writer gets it after the last one. */
  private void crowd() {
    String lock = newName();
    List<String> readers =
        new ArrayList<>(IntStream.range(0, CROWD).mapToObj(i -> "r" + i).toList());
    readers.forEach(reader -> take(lock, reader, AcquireMode.shared()));
    Collections.shuffle(readers, random);
    String last = readers.remove(0);
    readers.forEach(reader -> release(lock, reader, Reply.Released.class::isInstance));
    release(lock, readers.get(0), fails(ErrorCode.NOT_HOLDER));
    publish(lock, last, "value", Reply.Failed.class::isInstance);
    tryTo(lock, "writer", AcquireMode.exclusive(), Reply.Busy.class::isInstance);
    release(lock, last, Reply.Released.class::isInstance);
    take(lock, "writer", AcquireMode.exclusive());
  }

  /** A lock keeps its kind and limit until it is forgotten, and its tokens grow beyond that. */
  private void kinds() {
    String lock = newName();
    take(lock, "first", AcquireMode.semaphore(2, 1));
    tryTo(lock, "second", AcquireMode.exclusive(), fails(ErrorCode.KIND_MISMATCH));
    tryTo(lock, "second", AcquireMode.semaphore(3, 1), fails(ErrorCode.LIMIT_MISMATCH));
    expect(() -> new Request.Forget(lock), fails(ErrorCode.IN_USE));
    release(lock, "first", Reply.Released.class::isInstance);
    expect(() -> new Request.Forget(lock), Reply.Forgotten.class::isInstance);
    take(lock, "second", AcquireMode.exclusive());
    tryTo(lock, "first", AcquireMode.semaphore(2, 1), fails(ErrorCode.KIND_MISMATCH));
  }

  /** A set is granted whole or not at all, and a refused value replaces no other. */
  private void sets() {
    String one = newName();
    String both = newName();
    String other = newName();
    tryAll(List.of(one, both), Reply.GrantedAll.class::isInstance);
    tryAll(List.of(other, both), Reply.Busy.class::isInstance);
    take(other, "first", AcquireMode.exclusive());
    publish(other, "first", "value", Predicate.not(Reply.Failed.class::isInstance));
    String tooLong = "x".repeat((int) Limit.VALUE_BYTES.defaultValue() + 1);
    publish(other, "first", tooLong, fails(ErrorCode.LIMIT_EXCEEDED));
    expect(
        () -> new Request.GetLock(other, false),
        reply -> reply instanceof Reply.LockState state && "value".equals(state.value()));
  }

  /** A hold survives another principal's requests, and a request id that is used again. */
  private void foreign() {
    String lock = newName();
    take(lock, "first", AcquireMode.exclusive());
    Supplier<Request> release =
        () -> new Request.Release(session, newId(), lock, "first", token("first"));
    for (Supplier<Request> request :
        List.<Supplier<Request>>of(
            release,
            () -> new Request.KeepAlive(session),
            () -> new Request.Attach(session),
            () -> new Request.CloseSession(session))) {
      script.add(new Step(stranger, request, fails(ErrorCode.FORBIDDEN)));
    }
    RequestId used = newId();
    expect(
        () -> acquire(used, lock, "second", AcquireMode.exclusive(), 0),
        Reply.Busy.class::isInstance);
    expect(
        () -> new Request.Release(session, used, lock, "first", token("first")),
        fails(ErrorCode.INVALID_REQUEST));
    expect(
        () -> new Request.Check(lock, token("first"), false),
        reply -> reply instanceof Reply.Checked checked && checked.current());
  }

  /** A reader that would wait for a writer who waits for it is refused. */
  private void cycle() {
    String read = newName();
    String written = newName();
    take(read, "reader", AcquireMode.shared());
    take(written, "writer", AcquireMode.exclusive());
    expect(
        () -> acquire(newId(), read, "writer", AcquireMode.exclusive(), -1),
        Reply.Queued.class::isInstance);
    expectTwice(
        () -> acquire(newId(), written, "reader", AcquireMode.shared(), -1),
        fails(ErrorCode.DEADLOCK));
  }

  private void take(String lock, String owner, AcquireMode mode) {
    tryTo(
        lock,
        owner,
        mode,
        reply -> {
          if (!(reply instanceof Reply.Granted granted)) {
            return false;
          }
          tokenByOwner.put(owner, granted.token());
          Long before = tokenByLock.put(lock, granted.token());
          return before == null || before < granted.token();
        });
  }

  private void tryTo(String lock, String owner, AcquireMode mode, Predicate<Reply> expected) {
    expectTwice(() -> acquire(newId(), lock, owner, mode, 0), expected);
  }

  private void tryAll(List<String> locks, Predicate<Reply> expected) {
    expectTwice(
        () -> new Request.AcquireAll(session, newId(), 0, locks, newName(), 0, 0, null, null),
        expected);
  }

  private void release(String lock, String owner, Predicate<Reply> expected) {
    expectTwice(() -> new Request.Release(session, newId(), lock, owner, token(owner)), expected);
  }

  private void publish(String lock, String owner, String value, Predicate<Reply> expected) {
    expectTwice(
        () -> new Request.Publish(session, newId(), 0, lock, owner, token(owner), value), expected);
  }

  private Request acquire(
      RequestId id, String lock, String owner, AcquireMode mode, long waitMillis) {
    return new Request.Acquire(session, 0, id, 0, lock, owner, mode, waitMillis, 0, owner, null);
  }

  private void expect(Supplier<Request> request, Predicate<Reply> expected) {
    script.add(new Step(own, request, expected));
  }

  /** As {@link #expect}, and the request is repeated if it is among the last of its script. */
  private void expectTwice(Supplier<Request> request, Predicate<Reply> expected) {
    Request[] sent = new Request[1];
    expect(
        () -> sent[0] = request.get(),
        reply -> {
          answered.addLast(new Answered(sent[0], reply));
          if (answered.size() > REPEATED_MAX) {
            answered.removeFirst();
          }
          return expected.test(reply);
        });
  }

  private static Predicate<Reply> fails(ErrorCode error) {
    return reply -> reply instanceof Reply.Failed failed && failed.error() == error;
  }

  private long token(String owner) {
    return tokenByOwner.getOrDefault(owner, 0L);
  }

  private RequestId newId() {
    return RequestId.of(newName());
  }

  private String newName() {
    return "corner-" + ++names;
  }
}
