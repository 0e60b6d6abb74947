package io.holdfast.locks.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.LockMode;
import io.holdfast.api.RequestId;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.Machine;
import io.holdfast.locks.RandomCommands;
import io.holdfast.locks.ResultBytes;
import io.holdfast.locks.Snapshots;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The encodings: canonical, bounded, definite about any bytes, and pinned. */
class CodecTest {
  private static final HexFormat HEX = HexFormat.of();

  @Test
  void anAcquireHasTheseBytes() {
    Command acquire =
        new Command.Acquire(
            new Request(300, RequestId.of(7), 5),
            LockName.of("a/é"),
            "o",
            AcquireMode.semaphore(3, 2),
            2_000L);
    assertThat(HEX.formatHex(CommandCodec.encode(acquire)))
        .isEqualTo("0104ac02000705" + "04612fc3a9" + "016f" + "020302" + "d10f");
  }

  /** The compiler finds who writes a mode, and not who reads it. */
  @Test
  void everyModeIsReadAsItWasWritten() {
    for (LockMode name : LockMode.values()) {
      AcquireMode mode = AcquireMode.of(name, 5, 2);
      WireWriter out = new WireWriter(16);
      Fields.mode(out, mode);
      out.number(Fields.numberOf(mode));
      WireReader in = new WireReader(out.toByteArray());
      assertThat(Fields.mode(in)).isEqualTo(mode);
      assertThat(Fields.modeOfHold(in, 5)).isEqualTo(mode);
    }
  }

  @Test
  void aGrantHasTheseBytes() {
    assertThat(HEX.formatHex(ResultBytes.encode(Machine.granted("a", 128, 9))))
        .isEqualTo("01010161800109");
  }

  @Test
  void aSnapshotHasTheseBytes() {
    Machine m = new Machine();
    long session = m.open();
    m.lock(session, "a");
    assertThat(HEX.formatHex(Snapshots.bytes(m.machine))).isEqualTo(GOLDEN_SNAPSHOT);
  }

  private static final String GOLDEN_SNAPSHOT =
      "484c434b01012a11a08d06c0843d904e904e904e904e4080208002800880088002904ee807c0"
          + "843de80780b89929000001041e01904e00066e6f6e63653004746573740001010041f8b40101"
          + "6101020000050d01610001020101016f0102000006060101d65d6e06";

  @Test
  void anyBytesAreACanonicalCommandOrADefiniteRefusal() {
    Random random = new Random(42);
    LockStateMachine machine = new LockStateMachine();
    List<byte[]> seeds = seeds();
    int accepted = 0;
    for (int round = 1; round <= 200_000; round++) {
      byte[] bytes = mutate(seeds.get(random.nextInt(seeds.size())), random);
      if (bytes.length > 0 && (bytes[0] & 0xff) > 1 + CommandCodec.LEVEL_MAX) {
        continue; // of a newer version: see below
      }
      CommandResult result = machine.apply(new EntryId(1, round), bytes);
      if (!(result instanceof CommandResult.Malformed)) {
        accepted++;
        assertThat(CommandCodec.encode(CommandCodec.decode(bytes))).isEqualTo(bytes);
      }
      CommandResult answer = Machine.answer(result);
      assertThat(ResultBytes.decode(ResultBytes.encode(answer))).isEqualTo(answer);
    }
    machine.checkInvariants();
    assertThat(accepted).isGreaterThan(1_000);
  }

  @Test
  void anyBytesAreACanonicalResultOrRefused() {
    Random random = new Random(43);
    List<byte[]> seeds = new ArrayList<>();
    Machine m = new Machine();
    for (byte[] command : seeds()) {
      seeds.add(ResultBytes.encode(Machine.answer(m.apply(CommandCodec.decode(command)))));
    }
    for (int round = 0; round < 100_000; round++) {
      byte[] bytes = mutate(seeds.get(random.nextInt(seeds.size())), random);
      CommandResult result;
      try {
        result = ResultBytes.decode(bytes);
      } catch (IllegalArgumentException refused) {
        continue;
      }
      assertThat(ResultBytes.encode(result)).isEqualTo(bytes);
    }
  }

  private static List<byte[]> seeds() {
    RandomCommands commands = new RandomCommands(5);
    LockStateMachine machine = new LockStateMachine();
    List<byte[]> seeds = new ArrayList<>();
    for (int index = 1; index <= 500; index++) {
      Command command = commands.next(machine, 1);
      seeds.add(CommandCodec.encode(command));
      CommandResult result = machine.apply(new EntryId(1, index), command);
      if (result instanceof CommandResult.SessionOpened opened) {
        commands.opened(opened.session());
      }
    }
    return seeds;
  }

  private static byte[] mutate(byte[] seed, Random random) {
    byte[] bytes = Arrays.copyOf(seed, Math.max(0, seed.length + random.nextInt(5) - 2));
    for (int flips = random.nextInt(3); flips > 0 && bytes.length > 0; flips--) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
    }
    return bytes;
  }

  @Test
  void aNumberInALongerFormIsRefused() {
    byte[] close = CommandCodec.encode(new Command.CloseSession(5));
    byte[] longer = {close[0], close[1], (byte) 0x85, 0};
    assertThatThrownBy(() -> CommandCodec.decode(longer))
        .hasMessageContaining("more bytes than it needs");
  }

  @Test
  void textThatIsNoUtf8IsRefused() {
    byte[] forget = CommandCodec.encode(new Command.Forget(LockName.of("é")));
    forget[forget.length - 1] = 'x';
    assertThatThrownBy(() -> CommandCodec.decode(forget)).hasMessageContaining("not UTF-8");
  }

  @Test
  void whatANewerVersionWroteIsNeverPassedOver() {
    LockStateMachine machine = new LockStateMachine();
    byte[] command = CommandCodec.encode(new Command.CloseSession(5));
    int newer = CommandCodec.LEVEL_MAX + 1;
    command[0] = (byte) (1 + newer);
    assertThatThrownBy(() -> machine.apply(new EntryId(1, 1), command))
        .isInstanceOf(UnknownVersionException.class)
        .hasMessageContaining("feature level " + newer);
    assertThatThrownBy(() -> machine.apply(new EntryId(1, 1), new Command.Activate(newer)))
        .isInstanceOf(UnknownVersionException.class)
        .hasMessageContaining("feature level " + newer);
    byte[] snapshot = Snapshots.bytes(machine);
    snapshot[4] = 9;
    assertThatThrownBy(() -> Snapshots.restore(snapshot))
        .isInstanceOf(UnknownVersionException.class);
  }

  @Test
  void aNameMustHaveSegmentsThatSurviveAPath() {
    for (String bad :
        List.of("", "/a", "a/", "a//b", "a/../b", ".", "a\u0000", "a\u0085", "\ud800")) {
      assertThatThrownBy(() -> LockName.of(bad))
          .as(bad)
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> LockName.of("é".repeat(257))).hasMessageContaining("514 bytes");
    assertThat(LockName.of("orders/42/..x").value()).isEqualTo("orders/42/..x");
  }
}
