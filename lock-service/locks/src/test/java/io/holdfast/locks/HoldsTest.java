package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.Limits;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.TimedHold;
import io.holdfast.locks.view.Usage;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One acquire is one hold: what feature level 1 changes, and how the way there is. */
class HoldsTest {
  private final Machine m =
      new Machine().checkingEvery(Integer.getInteger("holdfast.invariantsEvery", 1));
  private long x;
  private long y;

  @BeforeEach
  void openSessions() {
    x = m.open();
    y = m.open();
    m.apply(new Command.Activate(CommandCodec.LEVEL_MAX));
  }

  private CommandResult acquire(
      long session, String lock, long holdMillis, @Nullable String actor) {
    return m.apply(
        TestCommands.acquire(
            m.next(session),
            LockName.of(lock),
            "billing",
            AcquireMode.exclusive(),
            Command.WAIT_FOR_EVER,
            holdMillis,
            actor));
  }

  private CommandResult release(long session, String lock, long token, long keepMillis) {
    return m.apply(
        new Command.Release(
            m.next(session),
            LockName.of(lock),
            "billing",
            new FencingToken(token),
            keepMillis,
            null,
            null,
            false,
            false));
  }

  private CommandResult end(String lock, long token) {
    HoldRef hold = new HoldRef(LockName.of(lock), new FencingToken(token));
    return m.apply(new Command.EndHolds(m.term, List.of(hold)));
  }

  @Test
  void twoAcquiresOfOneOwnerCompete() {
    acquire(x, "a", 0, null);
    assertThat(acquire(x, "a", 0, null)).isEqualTo(new CommandResult.Queued(0));
    release(x, "a", 1, 0);
    assertThat(m.machine.locks().find(LockName.of("a")).orElseThrow().lastToken()).isEqualTo(2);
  }

  @Test
  void aHoldIsReleasedByItsTokenWhateverTheOwner() {
    m.lock(x, "a");
    assertThat(release(y, "a", 1, 0)).isInstanceOf(CommandResult.NotHolder.class);
    assertThat(release(x, "a", 1, 0)).isInstanceOf(CommandResult.Released.class);
  }

  @Test
  void aHoldEndsWhenTheLeaderSaysThatItsTimeIsOver() {
    acquire(x, "a", 5_000, null);
    assertThat(m.machine.timers().timedHolds())
        .containsExactly(
            new TimedHold(new HoldRef(LockName.of("a"), new FencingToken(1)), x, 5_000, false));
    acquire(y, "a", 0, null);
    assertThat(end("a", 1)).isEqualTo(new CommandResult.HoldsEnded(1));
    assertThat(m.holders("a")).containsExactly(y);
    assertThat(end("a", 2)).as("has no end").isEqualTo(new CommandResult.HoldsEnded(0));
    assertThat(m.holders("a")).containsExactly(y);
  }

  @Test
  void anEndJudgedInAnotherTermHasNoEffect() {
    acquire(x, "a", 5_000, null);
    m.term = 2;
    HoldRef hold = new HoldRef(LockName.of("a"), new FencingToken(1));
    assertThat(m.apply(new Command.EndHolds(1, List.of(hold))))
        .isEqualTo(new CommandResult.StaleTerm(1, 2));
    assertThat(m.holders("a")).containsExactly(x);
  }

  @Test
  void aKeptLockOutlivesItsSessionUntilTheLeaderEndsIt() {
    acquire(x, "a", 0, null);
    assertThat(release(x, "a", 1, 60_000)).isInstanceOf(CommandResult.Released.class);
    m.close(x);
    assertThat(acquire(y, "a", 0, null)).isEqualTo(new CommandResult.Queued(0));
    Holder keeper = m.machine.locks().find(LockName.of("a")).orElseThrow().holders().get(0);
    assertThat(keeper.session()).isEqualTo(x);
    assertThat(keeper.kept()).isTrue();
    Machine restored = new Machine(Snapshots.restore(Snapshots.bytes(m.machine)));
    assertThat(restored.machine.timers().timedHolds())
        .isEqualTo(m.machine.timers().timedHolds())
        .hasSize(1);
    end("a", 1);
    assertThat(m.holders("a")).containsExactly(y);
  }

  @Test
  void keepMillisIsBoundedByTheTtlCeilingOnlyWhileOlderPeersApplyTheLog() {
    m.limit(Limit.TTL_CEILING_MILLIS, 20_000);
    acquire(x, "a", 0, null);
    assertThat(release(x, "a", 1, 86_400_000)).isInstanceOf(CommandResult.Released.class);

    Machine mixed = new Machine();
    mixed.apply(new Command.Activate(Feature.RECORDED_TIMERS.level() - 1));
    mixed.limit(Limit.TTL_CEILING_MILLIS, 20_000);
    long session = mixed.open();
    mixed.lock(session, "a");
    assertThat(
            mixed.apply(
                new Command.Release(
                    mixed.next(session),
                    LockName.of("a"),
                    "o",
                    new FencingToken(1),
                    20_001,
                    null,
                    null,
                    false,
                    false)))
        .isEqualTo(new CommandResult.LimitExceeded("ttlCeilingMillis", 20_001, 20_000));
  }

  @Test
  void aKeptLockHasNoHolder() {
    acquire(x, "a", 0, null);
    release(x, "a", 1, 60_000);
    assertThat(release(x, "a", 1, 0)).isInstanceOf(CommandResult.NotHolder.class);
    assertThat(m.machine.locks().isCurrent(LockName.of("a"), new FencingToken(1))).isFalse();
    assertThat(acquire(x, "a", 0, null)).isEqualTo(new CommandResult.Queued(0));
  }

  @Test
  void aLockIsKeptForADayAtMost() {
    acquire(x, "a", 0, null);
    assertThat(release(x, "a", 1, 86_400_001))
        .isEqualTo(new CommandResult.LimitExceeded("keepMillis", 86_400_001, 86_400_000));
    assertThat(m.holders("a")).containsExactly(x);
  }

  @Test
  void actorsThatWaitForEachOtherAreFoundWhateverTheirOwners() {
    acquire(x, "a", 0, "thread-1");
    acquire(y, "b", 0, "thread-1");
    acquire(x, "b", 0, "thread-1");
    assertThat(acquire(y, "a", 0, "thread-1")).isInstanceOf(CommandResult.Deadlock.class);
    assertThat(acquire(y, "a", 0, "thread-2")).as("another").isEqualTo(new CommandResult.Queued(0));
  }

  @Test
  void anActorThatWaitsForItsOwnHoldWouldWaitForEver() {
    acquire(x, "a", 0, "thread-1");
    assertThat(acquire(x, "a", 0, "thread-1")).isInstanceOf(CommandResult.Deadlock.class);
    assertThat(acquire(x, "a", 0, null))
        .as("a request without an actor")
        .isEqualTo(new CommandResult.Queued(0));
  }

  @Test
  void aRequestThatRanInTheWordsOfTheFirstReleaseIsKnownAgain() {
    Machine old = new Machine();
    long session = old.open();
    Command.Acquire ask =
        new Command.Acquire(
            old.next(session),
            LockName.of("a"),
            "billing",
            AcquireMode.exclusive(),
            Command.WAIT_FOR_EVER);
    CommandResult granted = old.apply(ask);
    Command.Acquire other =
        new Command.Acquire(
            old.next(session), ask.lock(), "billing", ask.mode(), Command.WAIT_FOR_EVER);
    assertThat(old.apply(other.former())).as("competes").isEqualTo(new CommandResult.Queued(0));
    Command release =
        TestCommands.release(old.next(session), ask.lock(), "billing", new FencingToken(1));
    CommandResult released = old.apply(release);
    assertThat(released).isInstanceOf(CommandResult.Released.class);

    old.apply(new Command.Activate(Limits.FEATURE_LEVEL_MIN));
    assertThat(old.apply(other)).isInstanceOf(CommandResult.Repeated.class);
    assertThat(old.apply(ask)).isEqualTo(new CommandResult.Repeated(granted));
    assertThat(old.apply(release)).isEqualTo(new CommandResult.Repeated(released));
  }

  @Test
  void nothingOfALevelThatIsNotInForceIsApplied() {
    Machine old = new Machine();
    long session = old.open();
    assertThat(
            old.apply(
                TestCommands.acquire(
                    old.next(session),
                    LockName.of("a"),
                    "o",
                    AcquireMode.exclusive(),
                    Command.NO_WAIT,
                    1_000,
                    null)))
        .isInstanceOf(CommandResult.Malformed.class);
  }

  @Test
  void aStateAtItsBoundRefusesWhatWouldMakeItLargerAndNothingElse() {
    m.limit(Limit.STATE_BYTES, 1L << 20);
    acquire(x, "held", 0, null);
    int locks = 0;
    CommandResult result = acquire(y, "l0", 0, null);
    while (result instanceof CommandResult.Granted) {
      assertThat(locks).isLessThan(10_000);
      LockName lock = LockName.of("l" + locks++);
      LockValue value = LockValue.of(new byte[4_096]);
      m.apply(new Command.Publish(m.next(y), lock, "billing", new FencingToken(1), value));
      result = acquire(y, "l" + locks, 0, null);
    }
    assertThat(((CommandResult.LimitExceeded) result).field()).isEqualTo("stateBytes");
    assertThat(m.apply(TestCommands.open("n", 1, "x".repeat(1_000), "")))
        .isInstanceOf(CommandResult.LimitExceeded.class);
    // These displace the grants from the window, and the session retains them with their holds.
    for (int first = 0; first < 2 * locks; first++) {
      acquire(y, "first/" + first, 0, null);
    }
    long bytes = m.machine.capacity().counts().bytes();
    for (int more = 0; more < 2_000; more++) {
      acquire(y, "more/" + more, 0, null);
    }
    assertThat(m.machine.capacity().counts().bytes())
        .as("refusals pile up nowhere")
        .isLessThan(bytes + 1_000);
    assertThat(release(x, "held", 1, 0)).isInstanceOf(CommandResult.Released.class);
    m.close(y);
    assertThat(acquire(x, "new", 0, null)).isInstanceOf(CommandResult.Granted.class);
  }

  @Test
  @Tag("slow")
  void locksThatNobodyUsesMakeRoomForWhatIsUsed() {
    m.limit(Limit.STATE_BYTES, 1L << 20);
    m.limit(Limit.CACHED_ANSWERS, 128); // With these names, 1,024 would fill the state alone.
    String name = "x".repeat(400);
    for (int at = 0; at < 1_500; at++) {
      CommandResult granted = acquire(x, name + at, 0, null);
      assertThat(granted).isInstanceOf(CommandResult.Granted.class);
      release(x, name + at, ((CommandResult.Granted) granted).token().value(), 0);
    }
    assertThat(m.machine.capacity().counts().bytes())
        .as("the rest is for the answers of live sessions")
        .isLessThan((1L << 20) - (1L << 16));
    assertThat(m.apply(TestCommands.open("n", 1, "x".repeat(1_000), "")))
        .isInstanceOf(CommandResult.SessionOpened.class);
  }

  /** A peer of level 1 refuses there, and applies the same log. */
  @Test
  @Tag("nightly")
  void locksThatNobodyUsesStayWhileAPeerOfLevelOneIsLeft() {
    Machine mixed = new Machine();
    mixed.apply(new Command.Activate(1));
    mixed.limit(Limit.STATE_BYTES, 1L << 20);
    String name = "x".repeat(400);
    int locks = 0;
    while (mixed.machine.capacity().counts().locks() == locks) {
      assertThat(locks).isLessThan(10_000);
      long session = mixed.open();
      mixed.attempt(session, name + locks++);
      mixed.close(session);
    }
    assertThat(mixed.machine.capacity().counts().bytes()).isGreaterThan((1L << 20) - 2_000);
    assertThat(mixed.machine.locks().find(LockName.of(name + 0)))
        .as("the one idle longest")
        .isPresent();
  }

  @Test
  void anAccountSaysWhatThePrincipalHas() {
    m.apply(TestCommands.open("a", 10_000, "", "alice"));
    long alices = m.index;
    acquire(alices, "a", 0, null);
    acquire(alices, "b", 0, null);
    acquire(x, "c", 0, null);
    acquire(alices, "c", 0, null);
    Usage before = m.machine.capacity().usage("alice");
    m.apply(
        new Command.Publish(
            m.next(alices),
            LockName.of("b"),
            "billing",
            new FencingToken(1),
            LockValue.of(new byte[4_000])));
    assertThat(m.machine.capacity().usage("alice").bytes()).isGreaterThan(before.bytes() + 4_000);
    assertThat(before).extracting(Usage::sessions, Usage::locks).containsExactly(1, 3);
    assertThat(m.machine.capacity().usage("alice", LockName.of("c")))
        .isEqualTo(new Usage.OfLock(0, 1));
    release(alices, "a", 1, 5_000);
    m.close(alices);
    assertThat(m.machine.capacity().usage("alice"))
        .as("a lock that stays taken is still its own")
        .extracting(Usage::sessions, Usage::locks)
        .containsExactly(0, 1);
    end("a", 1);
    assertThat(m.machine.capacity().usage("alice")).isEqualTo(Usage.NOTHING);
  }
}
