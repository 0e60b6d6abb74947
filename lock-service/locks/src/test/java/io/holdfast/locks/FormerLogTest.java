package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.EntryId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * A log that release 0.1 wrote, with the result of each entry and the snapshot at its end. Every
 * later version reads it and comes to the same state, or peers of two versions would differ.
 */
class FormerLogTest {
  private static final HexFormat HEX = HexFormat.of();

  @Test
  void aLogOfTheFirstReleaseLeadsToTheSameResultsAndTheSameState() throws IOException {
    LockStateMachine machine = new LockStateMachine();
    List<String> lines = lines();
    int last = lines.size() - 1;
    for (int index = 1; index <= last; index++) {
      String[] commandAndResult = lines.get(index - 1).split(" ");
      byte[] command = HEX.parseHex(commandAndResult[0]);
      assertThat(CommandCodec.encode(CommandCodec.decode(command))).isEqualTo(command);
      CommandResult result = Machine.answer(machine.apply(new EntryId(1, index), command));
      assertThat(HEX.formatHex(ResultBytes.encode(result)))
          .as("result of entry " + index + ", " + result)
          .isEqualTo(commandAndResult[1]);
      assertThat(ResultBytes.decode(HEX.parseHex(commandAndResult[1]))).isEqualTo(result);
    }
    String snapshot = lines.get(last);
    assertThat(HEX.formatHex(Snapshots.bytes(machine))).isEqualTo(snapshot);
    assertThat(HEX.formatHex(Snapshots.bytes(Snapshots.restore(HEX.parseHex(snapshot)))))
        .isEqualTo(snapshot);
  }

  private static List<String> lines() throws IOException {
    try (InputStream in = FormerLogTest.class.getResourceAsStream("former-log.golden")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .toList();
    }
  }
}
