package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.RequestId;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What sessions remember of finished requests causes no refusal, and stays bounded. */
@Tag("slow")
class ResponseMemoryTest {
  private static final long LIMIT = Limit.STATE_BYTES.min();

  enum Form {
    NUMBER,
    TEXT,
    GENERATED,
    MIXED;

    RequestId id(int number) {
      return switch (this) {
        case NUMBER -> RequestId.of(number);
        case TEXT -> RequestId.of("key-" + number);
        case GENERATED ->
            RequestId.of("http-" + HexFormat.of().toHexDigits((long) number).repeat(2));
        case MIXED -> values()[number % 3].id(number);
      };
    }
  }

  private Machine on = machine(CommandCodec.LEVEL_MAX);

  private static Machine machine(int level) {
    Machine made = new Machine().checkingEvery(9_973);
    made.apply(new Command.Activate(level));
    made.limit(Limit.STATE_BYTES, LIMIT);
    return made;
  }

  /** It stands by in an election, so it never acknowledges a response. */
  private final class Replica {
    final long session;
    final Form form;
    int requests;

    Replica(String principal, Form form) {
      this.form = form;
      assertThat(open(principal)).isInstanceOf(CommandResult.SessionOpened.class);
      session = on.index;
      on.acquire(request(++requests), "leader", AcquireMode.exclusive());
    }

    Request request(int number) {
      return new Request(session, form.id(number), 0);
    }

    /** Acquires have the even numbers. */
    Command acquire(int number) {
      return new Command.Acquire(
          request(number), LockName.of("orders/" + session), "o", AcquireMode.exclusive(), 0);
    }

    void lockAndRelease() {
      CommandResult result = on.apply(acquire(++requests));
      if (!(result instanceof CommandResult.Granted grant)) {
        throw new AssertionError("request " + requests + " was answered with " + result);
      }
      on.apply(TestCommands.release(request(++requests), grant.lock(), "o", grant.token()));
      on.machine.drainEvents();
    }
  }

  private CommandResult open(String principal) {
    return on.apply(TestCommands.open("n" + on.index, 10_000, "", principal));
  }

  private List<Replica> replicas(String principal, Form form, int count, int locksEach) {
    List<Replica> all = Stream.generate(() -> new Replica(principal, form)).limit(count).toList();
    for (int round = 0; round < locksEach; round++) {
      all.forEach(Replica::lockAndRelease);
    }
    return all;
  }

  private long bytes() {
    return on.machine.capacity().counts().bytes();
  }

  @ParameterizedTest
  @EnumSource
  void standbysAreNotRefusedAndNoRetryRunsAgain(Form form) {
    List<Replica> all = replicas("app", form, 40, 300);

    assertThat(bytes()).isBetween(LIMIT - 4_096, LIMIT);
    assertThat(on.machine.capacity().usage("app").bytes()).isLessThan(40 * 1_200);
    Snapshots.restore(on.machine, Snapshots.bytes(on.machine));
    for (Replica it : all) {
      assertThat(on.apply(it.acquire(it.requests - 1))).isInstanceOf(CommandResult.Repeated.class);
      for (int age = 3; age < (form == Form.GENERATED ? 256 : it.requests); age += 2) {
        assertThat(on.apply(it.acquire(it.requests - age)))
            .isInstanceOfAny(CommandResult.Repeated.class, CommandResult.RequestTooOld.class);
      }
    }
  }

  @Tag("nightly")
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  @ParameterizedTest
  @EnumSource(names = {"NUMBER", "MIXED"})
  void twoThousandStandbysTakeFifteenHundredLocksEachOnDefaultLimits(Form form) {
    long quarterOfDefaultHeap = 128L << 20;
    on.checkingEvery(1_000_000).limit(Limit.STATE_BYTES, quarterOfDefaultHeap);

    replicas("app", form, 2_000, 1_500);

    assertThat(bytes()).isLessThanOrEqualTo(quarterOfDefaultHeap);
    assertThat(on.machine.capacity().usage("app").bytes()).isLessThan(2_000 * 1_200);
    new Replica("app", form).lockAndRelease();
  }

  @ParameterizedTest
  @EnumSource
  void manySmallSessionsDoNotEvictTheResponsesOfAnotherPrincipal(Form form) {
    Replica quiet = replicas("quiet", form, 1, 120).get(0);

    replicas("noisy", form, 150, 50);

    for (int number = 2; number < quiet.requests; number += 2) {
      assertThat(on.apply(quiet.acquire(number))).isInstanceOf(CommandResult.Repeated.class);
    }
  }

  @Test
  void oldResponsesAreEvictedBeforeAnyTextId() {
    Replica script = replicas("app", Form.TEXT, 1, 3_000).get(0);

    replicas("app", Form.NUMBER, 20, 300);

    assertThat(on.apply(script.acquire(2))).isInstanceOf(CommandResult.RequestTooOld.class);
  }

  @Test
  void freeLocksAreEvictedBeforeAnyResponse() {
    long batch = on.open();
    for (int number = 1; bytes() < LIMIT * 3 / 4; number++) {
      Request request = new Request(batch, RequestId.of(number), number);
      on.acquire(request, "free/" + number, AcquireMode.exclusive());
    }
    on.close(batch);

    for (Replica it : replicas("app", Form.NUMBER, 5, 500)) {
      assertThat(on.apply(it.acquire(2))).isInstanceOf(CommandResult.Repeated.class);
    }
  }

  @Test
  void textIdsOfOtherSessionsDoNotRefuseARequestThatWasOvertaken() {
    Replica library = new Replica("app", Form.NUMBER);
    Command overtaken = library.acquire(++library.requests);
    library.lockAndRelease();

    replicas("app", Form.TEXT, 4, 4_200);

    assertThat(on.apply(overtaken)).isInstanceOf(CommandResult.Granted.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"NUMBER", "TEXT"})
  void theGrantOfALongWaitOutlivesEviction(Form form) {
    List<Replica> all = replicas("app", form, 40, 100);
    on.close(all.get(0).session);
    replicas("app", form, 40, 100);

    CommandResult again = on.acquire(all.get(1).request(1), "leader", AcquireMode.exclusive());

    assertThat(Machine.answer(again)).isInstanceOf(CommandResult.Granted.class);
  }

  @Test
  void aStateFullOfResponsesTakesAsManyHoldsAsANewOne() {
    replicas("app", Form.NUMBER, 20, 1);
    int whenNew = holdsUntilRefused();
    on = machine(CommandCodec.LEVEL_MAX);
    replicas("app", Form.NUMBER, 20, 300);

    assertThat(holdsUntilRefused()).isCloseTo(whenNew, within(1));
    assertThat(bytes()).isLessThan(LIMIT + LIMIT / 16);
  }

  private int holdsUntilRefused() {
    long session = on.open();
    for (int held = 0; ; held++) {
      Request request = new Request(session, RequestId.of(held + 1), held + 1);
      if (!(on.acquire(request, "h" + held, AcquireMode.exclusive())
          instanceof CommandResult.Granted)) {
        return held;
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void longNamesInResponsesCountTowardsTheSizeOfTheState(Form form) {
    Replica replica = new Replica("app", form);
    LockName name = LockName.of("x".repeat(400));
    for (int number = 2; number < 202; number++) {
      on.apply(TestCommands.release(replica.request(number), name, "o", new FencingToken(1)));
    }
    assertThat(bytes()).isGreaterThan(200 * 800);

    on.close(replica.session);

    assertThat(bytes()).isLessThan(400);
  }

  @Test
  void lostHoldsCountTowardsNoShare() {
    Replica replica = new Replica("app", Form.NUMBER);
    long before = on.machine.capacity().usage("app").bytes();
    CommandResult.Granted grant = (CommandResult.Granted) on.apply(replica.acquire(2));

    on.apply(new Command.ForceRelease("nonce", grant.lock()));

    assertThat(on.machine.sessions().lostHolds(replica.session).holds()).hasSize(1);
    assertThat(on.machine.capacity().usage("app").bytes()).isEqualTo(before);
  }

  @Test
  void minimumsOfTwiceTheLimitStopNewSessionsButNoAcquire() {
    replicas("app", Form.TEXT, 240, 130);

    assertThat(open("app")).isInstanceOf(CommandResult.LimitExceeded.class);
  }

  @Test
  void aStateThatFilledUpAtLevelNineRecoversWithTheUpgrade() {
    on = machine(9);
    assertThatThrownBy(() -> replicas("app", Form.MIXED, 20, 300))
        .hasMessageContaining("stateBytes");
    assertThat(on.machine.stateDigest())
        .as("as in preview 7")
        .isEqualTo("3dc1e32a95350e4b57809e5f1c72540d644de5a0fedded1f5e276bfef111093c");

    on.apply(new Command.Activate(CommandCodec.LEVEL_MAX));

    replicas("app", Form.MIXED, 5, 100);
    assertThat(bytes()).isLessThanOrEqualTo(LIMIT);
  }

  @Test
  void restoresAndOpenSnapshotsDoNotChangeWhatIsEvicted() {
    assertThat(digestAfterRandomWork(true)).isEqualTo(digestAfterRandomWork(false));
  }

  private String digestAfterRandomWork(boolean restores) {
    on = machine(CommandCodec.LEVEL_MAX);
    Random random = new Random(1);
    List<Replica> all = new ArrayList<>();
    for (int round = 0; round < 30; round++) {
      byte[] before = Snapshots.bytes(on.machine);
      if (restores) {
        Snapshots.restore(on.machine, before);
      }
      try (var view = on.machine.beginSnapshot()) {
        String principal = List.of("", "a", "b").get(random.nextInt(3));
        all.addAll(replicas(principal, Form.values()[random.nextInt(4)], 4, random.nextInt(300)));
        on.close(all.remove(random.nextInt(all.size())).session);
        assertThat(Snapshots.rest(view, 4_096)).isEqualTo(before);
      }
    }
    assertThat(bytes()).isGreaterThan(LIMIT * 9 / 10);
    return on.machine.stateDigest();
  }
}
