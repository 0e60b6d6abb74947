package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.JobTiming;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.command.Request;
import io.holdfast.locks.command.TimedHold;
import io.holdfast.locks.view.HoldView;
import io.holdfast.locks.view.WaitView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Commands that fill a state, unlike {@link RandomCommands}: many sessions of several clients take
 * ever new locks, with every form of request id, and hardly ever acknowledge a response.
 */
final class CrowdCommands {
  /** The manual promises 256 text ids. Waits that end later take some of them. */
  private static final int LATER_TEXTS_MAX = 200;

  /**
   * A command that the machine must recognise if it comes again.
   *
   * @param texts how many text ids its session had used by then
   */
  record Sent(Command command, Request request, int texts) {}

  private final Random random;
  private final LockStateMachine machine;
  private final int sessionsMax;
  private final List<Long> sessions = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();
  private final Map<Long, Integer> textsBySession = new HashMap<>();
  private long number;

  CrowdCommands(Random random, LockStateMachine machine, int sessionsMax) {
    this.random = random;
    this.machine = machine;
    this.sessionsMax = sessionsMax;
  }

  void opened(long session) {
    sessions.add(session);
  }

  /** An earlier command that may be retried, of any age; or none. */
  Stream<Sent> anyRetry() {
    if (sent.isEmpty()) {
      return Stream.empty();
    }
    int age = random.nextInt(Math.min(sent.size(), 1 << random.nextInt(15)));
    return Stream.of(sent.get(sent.size() - 1 - age)).filter(this::isRemembered);
  }

  private boolean isRemembered(Sent earlier) {
    return earlier.request().id() instanceof RequestId.Sequence
        || textsOf(earlier.request().session()) - earlier.texts() <= LATER_TEXTS_MAX;
  }

  private int textsOf(long session) {
    return textsBySession.getOrDefault(session, 0);
  }

  Command next() {
    number++;
    if (sessions.isEmpty() || (sessions.size() < sessionsMax && random.nextInt(3) == 0)) {
      int client = random.nextInt(6);
      String principal = client < 3 ? "p" + client : "";
      String address = client > 3 ? "127.0.0." + client : "";
      return new Command.OpenSession("n" + number, 10_000, "host", principal, address);
    }
    long session = sessions.get(random.nextInt(1 + random.nextInt(sessions.size())));
    List<HoldView> holds = machine.sessions().holds(session);
    List<WaitView> waits = machine.sessions().waits(session);
    int dice = random.nextInt(1_000);
    if (dice < 3 && random.nextInt(100) < sessions.size()) {
      sessions.remove(session);
      return new Command.ExpireSessions(1, List.of(session));
    } else if (dice < 15) {
      return new Command.ForceRelease("f" + number, lock());
    } else if (dice < 30 && !machine.timers().timedHolds().isEmpty()) {
      List<HoldRef> due =
          machine.timers().timedHolds().stream().limit(8).map(TimedHold::hold).toList();
      return new Command.EndHolds(1, due, false);
    } else if (dice < 130 && !waits.isEmpty()) {
      return dice < 50
          ? new Command.Overtake(session, waits.get(0).request())
          : new Command.CancelWait(session, waits.get(0).request(), Command.CancelReason.TIMEOUT);
    } else if (dice < 600 && !holds.isEmpty()) {
      return use(session, holds.get(random.nextInt(holds.size())));
    }
    Request request = request(session);
    return remember(request, acquire(request));
  }

  private Command use(long session, HoldView hold) {
    FencingToken token = hold.holder().token();
    int dice = random.nextInt(16);
    if (dice == 0) {
      return new Command.Start(session, hold.lock(), token);
    }
    Request request = request(session);
    if (dice == 1) {
      LockValue value = LockValue.of(new byte[random.nextInt(2_000)]);
      return remember(request, new Command.Publish(request, hold.lock(), "o", token, value));
    }
    RunOutcome ran = random.nextInt(3) == 0 ? RunOutcome.SUCCEEDED : RunOutcome.FAILED;
    RunOutcome outcome = hold.lock().value().startsWith("job/") ? ran : null;
    long keepMillis = dice == 2 ? 500 : 0;
    return remember(
        request,
        new Command.Release(
            request, hold.lock(), "o", token, keepMillis, outcome, null, false, false));
  }

  private Command acquire(Request request) {
    long waitMillis = random.nextInt(4) == 0 ? 1_000 : 0;
    long holdMillis = random.nextInt(5) == 0 ? 500 : 0;
    AcquireMode exclusive = AcquireMode.exclusive();
    int dice = random.nextInt(10);
    if (dice == 0) {
      List<Command.Item> items =
          Stream.of(lock(), lock(), lock())
              .distinct()
              .sorted()
              .map(it -> new Command.Item(it, exclusive))
              .toList();
      return new Command.AcquireAll(
          request, "o", items, waitMillis, holdMillis, "thread", List.of());
    } else if (dice == 1) {
      LockName job = LockName.of("job/" + random.nextInt(10));
      return new Command.Acquire(
          request, job, "o", exclusive, waitMillis, holdMillis, null, false, List.of(), period());
    }
    AcquireMode mode = random.nextInt(3) == 0 ? AcquireMode.shared() : exclusive;
    boolean cached = dice == 2 && holdMillis == 0;
    return new Command.Acquire(
        request, lock(), "o", mode, waitMillis, holdMillis, "thread", cached, List.of(), null);
  }

  private PeriodClaim period() {
    long delayMillis = random.nextInt(5) == 0 ? 500 : 0;
    boolean every = Feature.EVERY_START_CONFIRMED.isIn(machine.level()) && random.nextBoolean();
    PeriodClaim.Terms terms =
        new PeriodClaim.Terms(JobTiming.UNKNOWN, delayMillis, random.nextBoolean(), every, 12);
    return new PeriodClaim(1 + number / 500, 0, "UTC", random.nextInt(3), terms);
  }

  private LockName lock() {
    return LockName.of(
        random.nextBoolean() ? "hot/" + random.nextInt(30) : "orders/é" + random.nextInt(100_000));
  }

  /** Each session prefers one form of id. */
  private Request request(long session) {
    long form = random.nextInt(4) == 0 ? random.nextInt(3) : session % 3;
    if (form == 0) {
      return new Request(session, RequestId.of(number), random.nextInt(500) == 0 ? number : 0);
    }
    textsBySession.merge(session, 1, Integer::sum);
    String text =
        form == 1 ? "key-" + number : "peer-" + HexFormat.of().toHexDigits(number).repeat(2);
    return new Request(session, RequestId.of(text), 0);
  }

  /** At earlier levels, a full state forgets the ids that peers generate. */
  private Command remember(Request request, Command command) {
    if (Feature.RESPONSE_EVICTION.isIn(machine.level())
        || !RetainedAnswers.isGenerated(request.id())) {
      sent.add(new Sent(command, request, textsOf(request.session())));
    }
    return command;
  }
}
