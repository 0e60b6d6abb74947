package io.holdfast.locks;

import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.EntryId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Records and verifies a golden log: a gzipped text in which each line is a step and its outcome.
 *
 * <pre>
 * COMMAND RESULT      applies an entry; both are in hexadecimal
 * digest SHA-256      the digest of the state
 * snapshot BYTES      the whole snapshot
 * cycle-wait MILLIS   the time limit that ends the deadlock for which the last entry was refused
 * stall FOUND         whether a request waits behind a multi-lock that it can overtake
 * usage=CLIENT BYTES  how much of the state counts against this client
 * new=BYTES started   starts an empty machine with this ceiling of its state
 * </pre>
 *
 * <p>It also runs with the classes of a release, so it uses only what they have.
 */
final class GoldenLog {
  private static final HexFormat HEX = HexFormat.of();

  private final boolean restores;
  private MachineSizes sizes = MachineSizes.DEFAULT;
  private LockStateMachine machine = new LockStateMachine();
  private long index;
  private byte[] lastCommand = {};

  /**
   * @param restores whether to continue from a snapshot at each digest
   */
  private GoldenLog(boolean restores) {
    this.restores = restores;
  }

  /** Completes the files of steps that {@link GoldenCommands} wrote, in place. */
  public static void main(String[] files) throws IOException {
    for (String file : files) {
      GoldenLog log = new GoldenLog(false);
      List<String> lines = new ArrayList<>();
      for (String step : read(Path.of(file))) {
        lines.add(step + " " + log.outcome(step));
      }
      write(Path.of(file), lines);
    }
  }

  /** Replays the log twice: straight through, and with restores from its own snapshots. */
  static void verify(Path file) throws IOException {
    List<String> lines = read(file);
    for (GoldenLog log : List.of(new GoldenLog(false), new GoldenLog(true))) {
      for (int at = 0; at < lines.size(); at++) {
        String step = lines.get(at).split(" ", 2)[0];
        String computed = step + " " + log.outcome(step);
        if (!computed.equals(lines.get(at))) {
          throw new AssertionError(
              "%s, line %d, %s restores:%nrecorded %s%ncomputed %s"
                  .formatted(
                      file, at + 1, log.restores ? "with" : "without", lines.get(at), computed));
        }
      }
    }
  }

  private String outcome(String step) {
    if (step.startsWith("new=")) {
      sizes = new MachineSizes(Long.parseLong(step.split("=", 2)[1]), sizes.restoreRecordsMax());
      machine = new LockStateMachine(sizes);
      index = 0;
      return "started";
    }
    if (step.startsWith("usage=")) {
      return Long.toString(machine.capacity().usage(step.split("=", 2)[1]).bytes());
    }
    return switch (step) {
      case "stall" -> Boolean.toString(MultiLockStall.oldestIn(machine).isPresent());
      case "digest" -> checked().stateDigest();
      case "snapshot" -> HEX.formatHex(Snapshots.bytes(checked()));
      case "cycle-wait" ->
          Long.toString(machine.locks().cycleWaitMillis(CommandCodec.decode(lastCommand)));
      default -> apply(HEX.parseHex(step));
    };
  }

  private LockStateMachine checked() {
    if (restores) {
      byte[] snapshot = Snapshots.bytes(machine);
      machine = new LockStateMachine(sizes);
      Snapshots.restore(machine, snapshot);
    }
    machine.checkInvariants();
    return machine;
  }

  private String apply(byte[] command) {
    lastCommand = command;
    byte[] again =
        CommandCodec.encode(CommandCodec.decode(command), CommandCodec.wallMillis(command));
    if (!Arrays.equals(again, command)) {
      throw new AssertionError(HEX.formatHex(command) + " is encoded as " + HEX.formatHex(again));
    }
    CommandResult result = Machine.answer(machine.apply(new EntryId(1, ++index), command));
    if (result instanceof CommandResult.Malformed) {
      return "malformed"; // Its text is not stored, so it may change.
    }
    byte[] encoded = ResultBytes.encode(result);
    if (!ResultBytes.decode(encoded).equals(result)) {
      throw new AssertionError(result + " is decoded as " + ResultBytes.decode(encoded));
    }
    return HEX.formatHex(encoded);
  }

  private static List<String> read(Path file) throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  static void write(Path file, List<String> lines) throws IOException {
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }
}
