package io.holdfast.locks.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.RequestId;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.Machine;
import io.holdfast.locks.TestCommands;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.Request;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FingerprintTest {
  private final Machine m = new Machine(new LockStateMachine());

  private void activate(int level) {
    m.apply(new Command.Activate(level));
  }

  private CommandResult acquire(long session, String lock) {
    return m.acquire(Request.of(session, 1), lock, AcquireMode.exclusive());
  }

  private CommandResult publish(long session, String value) {
    return m.apply(
        new Command.Publish(
            Request.of(session, 2),
            LockName.of("a"),
            "o",
            new FencingToken(1),
            LockValue.utf8(value)));
  }

  @Test
  void anIdReusedForANameWithTheSameHashCodeIsRefused() {
    activate(Feature.SCRAMBLED_FINGERPRINTS.level());
    long session = m.open();
    acquire(session, "Aa");

    assertThat(acquire(session, "BB"))
        .isEqualTo(new CommandResult.RequestIdReused(RequestId.of(1)));
  }

  @Test
  void anIdReusedToPublishAnotherValueIsRefused() {
    activate(Feature.SCRAMBLED_FINGERPRINTS.level());
    long session = m.open();
    acquire(session, "a");
    CommandResult first = publish(session, "x");

    assertThat(first).isInstanceOf(CommandResult.Published.class);
    assertThat(publish(session, "y")).isEqualTo(new CommandResult.RequestIdReused(RequestId.of(2)));
    assertThat(publish(session, "x")).isEqualTo(new CommandResult.Repeated(first));
  }

  @Test
  void theFingerprintsThatSnapshotsStoreStayTheSame() {
    Command release =
        TestCommands.release(Request.of(1, 1), LockName.of("a"), "o", new FencingToken(35));

    assertThat(Fingerprint.LINEAR.of(release)).isEqualTo(199086);
    assertThat(Fingerprint.SCRAMBLED.of(release)).isEqualTo(0x7bed4627);
  }

  @Test
  void anEarlierLevelDecidesAsItsPeersDo() {
    activate(Feature.SCRAMBLED_FINGERPRINTS.level() - 1);
    long session = m.open();
    CommandResult first = acquire(session, "Aa");

    assertThat(acquire(session, "BB")).isEqualTo(new CommandResult.Repeated(first));
  }

  @Test
  void aRetryIsRecognisedAfterTheLevelRose() {
    activate(Feature.SCRAMBLED_FINGERPRINTS.level() - 1);
    long holder = m.open();
    long waiter = m.open();
    CommandResult granted = acquire(holder, "a");
    CommandResult queued = acquire(waiter, "a");
    activate(Feature.SCRAMBLED_FINGERPRINTS.level());

    assertThat(acquire(holder, "a")).isEqualTo(new CommandResult.Repeated(granted));
    assertThat(acquire(waiter, "a")).isInstanceOf(CommandResult.Queued.class).isEqualTo(queued);
  }

  @Test
  void releasesOfNeighbouringLocksAndTokensDiffer() {
    Set<Integer> seen = new HashSet<>();
    for (int lock = 0; lock < 100; lock++) {
      for (int token = 1; token <= 100; token++) {
        LockName name = LockName.of("orders/" + lock);
        seen.add(
            Fingerprint.SCRAMBLED.of(
                TestCommands.release(Request.of(1, 1), name, "o", new FencingToken(token))));
      }
    }
    assertThat(seen).hasSize(10_000);
  }
}
