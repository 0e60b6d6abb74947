package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Event.Revocation;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Limits;
import io.holdfast.api.LostHold;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.CommandResult.Repeated;
import io.holdfast.locks.command.CommandResult.RequestTooOld;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.Request;
import io.holdfast.locks.view.LostHolds;
import io.holdfast.raft.EntryId;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How long a session remembers request ids and lost holds, at the default limits. */
class RetentionTest {
  private static final int WINDOW = 256;

  private Machine m = new Machine();
  private final long session = m.open();
  private int others;

  private void activate(int level) {
    m.apply(new Command.Activate(level));
  }

  private Request key(String key) {
    return new Request(session, RequestId.of(key), 0);
  }

  private Command release(Request request, String lock, long token) {
    return TestCommands.release(request, LockName.of(lock), "o", new FencingToken(token));
  }

  /** Other requests of the session, and then a restore from a snapshot. */
  private void others(int count, IntFunction<RequestId> id) {
    for (int left = count; left > 0; left--) {
      Request request = new Request(session, id.apply(++others), 0);
      assertThat(m.machine.apply(new EntryId(1, ++m.index), release(request, "none", 1)))
          .isInstanceOf(CommandResult.NotHolder.class);
    }
    Machine restored = new Machine(Snapshots.restore(Snapshots.bytes(m.machine)));
    assertThat(restored.machine.stateDigest()).isEqualTo(m.machine.stateDigest());
    assertThat(restored.machine.capacity().counts()).isEqualTo(m.machine.capacity().counts());
    restored.index = m.index;
    m = restored;
  }

  private void otherKeys(int count) {
    others(count, number -> RequestId.of("other-" + number));
  }

  private static RequestId generated(int number) {
    return RequestId.of(
        (number % 2 == 0 ? "peer-" : "http-") + HexFormat.of().toHexDigits(number).repeat(4));
  }

  private void fillState() {
    CommandResult opened;
    do {
      Command open = TestCommands.open("n" + m.index, 10_000, "x".repeat(1_000), "");
      opened = m.machine.apply(new EntryId(1, ++m.index), open);
    } while (opened instanceof CommandResult.SessionOpened);
  }

  @Test
  void aGrantIsRepeatedWhileItsHoldLastsAndRefusedAfterwards() {
    activate(4);
    AcquireMode permit = AcquireMode.semaphore(5, 1);
    CommandResult first = m.acquire(key("k"), "pool", permit);
    otherKeys(WINDOW + Limits.FORGOTTEN_KEYS_MAX + 1);
    assertThat(m.acquire(key("k"), "pool", permit)).isEqualTo(new Repeated(first));
    m.release(session, "pool", 1);
    assertThat(m.acquire(key("k"), "pool", permit)).isInstanceOf(RequestTooOld.class);
    assertThat(m.holders("pool")).isEmpty();
  }

  @Test
  void aWaitThatOutlastsTheWindowOfSequencesStillGetsItsGrant() {
    activate(4);
    long rival = m.open();
    m.lock(rival, "a");
    Request waiting = Request.of(session, 1);
    m.acquire(waiting, "a", AcquireMode.exclusive());
    others(1_100, number -> RequestId.of(number + 1L));
    m.close(rival);
    CommandResult granted = Machine.granted("a", 2, m.index);
    assertThat(m.acquire(waiting, "a", AcquireMode.exclusive())).isEqualTo(new Repeated(granted));
  }

  @Test
  void aKeyIsAnsweredThenRefusedThenForgottenAndTheStateStopsGrowing() {
    activate(4);
    m.lock(session, "a");
    Command publish =
        new Command.Publish(
            key("k"), LockName.of("a"), "o", new FencingToken(1), LockValue.utf8("v"));
    CommandResult first = m.apply(publish);
    otherKeys(WINDOW - 1);
    assertThat(m.apply(publish)).isEqualTo(new Repeated(first));
    otherKeys(1);
    assertThat(m.apply(publish)).isInstanceOf(RequestTooOld.class);
    otherKeys(Limits.FORGOTTEN_KEYS_MAX - 1);
    assertThat(m.apply(publish)).isInstanceOf(RequestTooOld.class);
    long bytes = m.machine.capacity().counts().bytes();
    otherKeys(1);
    assertThat(m.machine.capacity().counts().bytes()).isEqualTo(bytes);
    assertThat(m.apply(publish)).isEqualTo(first);
  }

  @Test
  void keysThatPeersGeneratedHaveAWindowOfTheirOwn() {
    activate(4);
    m.lock(session, "a");
    Command release = release(key("k"), "a", 1);
    CommandResult first = m.apply(release);
    others(WINDOW, RetentionTest::generated);
    long bytes = m.machine.capacity().counts().bytes();
    others(2 * WINDOW, RetentionTest::generated);
    assertThat(m.machine.capacity().counts().bytes()).isEqualTo(bytes);
    assertThat(m.apply(release)).isEqualTo(new Repeated(first));
    assertThat(m.machine.sessions().answer(session, generated(others))).isPresent();
  }

  @Test
  void aFullStateKeepsGrantsAndRefusesOldKeys() {
    activate(4);
    m.limit(Limit.STATE_BYTES, 1 << 20);
    CommandResult first = m.acquire(key("k"), "a", AcquireMode.exclusive());
    fillState();
    otherKeys(5_000);
    assertThat(m.machine.capacity().counts().bytes()).isLessThan((1 << 20) + 8_192);
    assertThat(m.acquire(key("k"), "a", AcquireMode.exclusive())).isEqualTo(new Repeated(first));
    assertThat(m.apply(release(key("other-4800"), "none", 1))).isInstanceOf(RequestTooOld.class);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aFullStateDropsTheAnswersToGeneratedKeysFirst() {
    activate(4);
    m.limit(Limit.STATE_BYTES, 1 << 20);
    otherKeys(2);
    fillState();
    others(WINDOW, RetentionTest::generated);
    assertThat(m.machine.sessions().answer(session, generated(3))).isEmpty();
    assertThat(m.machine.sessions().answer(session, generated(others))).isPresent();
    assertThat(m.machine.sessions().answer(session, RequestId.of("other-1"))).isPresent();
  }

  @Test
  void anOldForcedReleaseDoesNotTakeTheLockFromALaterHolder() {
    activate(4);
    Command force = new Command.ForceRelease("first", LockName.of("a"));
    m.apply(force);
    for (int count = 0; count < 1_000; count++) {
      m.apply(new Command.ForceRelease("n" + count, LockName.of("b")));
    }
    m.lock(session, "a");
    otherKeys(0);
    assertThat(m.apply(force)).isInstanceOf(RequestTooOld.class);
    assertThat(m.holders("a")).containsExactly(session);
  }

  @Test
  void whileOlderPeersApplyTheLogNothingIsRetained() {
    activate(3);
    m.acquire(key("k"), "a", AcquireMode.shared());
    otherKeys(WINDOW);
    assertThat(m.acquire(key("k"), "a", AcquireMode.shared()))
        .isInstanceOf(CommandResult.Granted.class);
    m.apply(new Command.ForceRelease("n", LockName.of("a")));
    assertThat(m.machine.sessions().lostHolds(session).holds()).isEmpty();
  }

  @Test
  void aLostHoldIsListedUntilItsHolderReleasesIt() {
    activate(4);
    m.lock(session, "a");
    m.apply(
        TestCommands.acquire(
            m.next(session), LockName.of("b"), "o", AcquireMode.exclusive(), 0, 1, null));
    m.apply(new Command.ForceRelease("n", LockName.of("a")));
    m.apply(new Command.EndHolds(1, List.of(new HoldRef(LockName.of("b"), new FencingToken(1)))));
    otherKeys(0);
    LostHold expired = new LostHold("b", 1, Revocation.HOLD_EXPIRED);
    assertThat(m.machine.sessions().lostHolds(session).holds())
        .containsExactly(new LostHold("a", 1, Revocation.FORCED), expired);
    m.apply(release(key("k"), "a", 1));
    assertThat(m.machine.sessions().lostHolds(session).holds()).containsExactly(expired);
  }

  @Test
  void lostHoldsBeyondTheBoundAreCounted() {
    activate(4);
    for (int count = 0; count < Limits.LOST_HOLDS_MAX + 3; count++) {
      m.acquire(session, "a", AcquireMode.shared());
    }
    m.apply(new Command.ForceRelease("n", LockName.of("a")));
    otherKeys(0);
    LostHolds lost = m.machine.sessions().lostHolds(session);
    assertThat(lost.holds())
        .hasSize(Limits.LOST_HOLDS_MAX)
        .startsWith(new LostHold("a", 4, Revocation.FORCED));
    assertThat(lost.omitted()).isEqualTo(3);
  }
}
