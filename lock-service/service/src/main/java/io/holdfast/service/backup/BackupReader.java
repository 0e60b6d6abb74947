package io.holdfast.service.backup;

import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.codec.UnknownVersionException;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.view.LockList;
import io.holdfast.locks.view.SessionView;
import io.holdfast.raft.spi.StateMachine;
import io.holdfast.raft.wire.WireReader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/** Reads a backup from beginning to end and checks everything in it. */
public final class BackupReader {
  private final Path file;
  private final CRC32C stateCrc = new CRC32C();
  private long stateBytes;

  private BackupReader(Path file) {
    this.file = file;
  }

  /**
   * The content of a backup.
   *
   * @param machine the state, as it was in the cluster
   * @param stateBytes its size in the file
   */
  public record Backup(BackupHeader header, LockStateMachine machine, long stateBytes) {
    /**
     * For this long after the old cluster stopped, a client may still trust a lease. Sessions that
     * were opened after the backup count too, so this is the longest TTL that the cluster allowed.
     */
    public long leaseMillisMax() {
      return Math.max(
          longestTtlMillis(), machine.capacity().limits().get(Limit.TTL_CEILING_MILLIS));
    }

    /** The longest TTL of the sessions in the backup. */
    public long longestTtlMillis() {
      long longest = 0;
      List<SessionView> page = machine.sessions().list(0, LockList.QUERY_MAX);
      while (!page.isEmpty()) {
        for (SessionView session : page) {
          longest = Math.max(longest, session.ttlMillis());
        }
        page = machine.sessions().list(page.get(page.size() - 1).id(), LockList.QUERY_MAX);
      }
      return longest;
    }
  }

  /**
   * Reads and checks a whole backup.
   *
   * @param file where it comes from, for messages
   * @throws BackupException if it cannot be read, is no backup, is of another version, or is
   *     damaged in any place
   */
  public static Backup read(Path file, InputStream in) throws BackupException {
    try {
      return new BackupReader(file).read(new DataInputStream(new BufferedInputStream(in, 1 << 16)));
    } catch (EOFException cut) {
      throw new BackupException(
          "backup " + file + " is truncated and cannot be repaired; use another one", cut);
    } catch (IOException e) {
      throw BackupException.unreadable(file, e);
    }
  }

  private Backup read(DataInputStream in) throws IOException, BackupException {
    byte[] mark = BackupFormat.mark();
    if (!Arrays.equals(in.readNBytes(mark.length), mark)) {
      throw new BackupException(
          file + " is not a Holdfast backup; 'holdfast snapshot save' writes one");
    }
    int version = in.readInt();
    if (version != BackupFormat.VERSION) {
      throw new BackupException(
          "backup "
              + file
              + " has format version "
              + version
              + ", but this binary reads "
              + BackupFormat.VERSION
              + "; use the version that wrote it");
    }
    Frame first = next(in);
    if (first.type() != BackupFormat.HEADER) {
      throw damaged("it does not begin with its header");
    }
    LockStateMachine machine = new LockStateMachine();
    StateMachine.Restore restore = machine.beginRestore();
    try {
      BackupHeader header = BackupFormat.decodeHeader(first.payload());
      Frame frame = next(in);
      for (; frame.type() == BackupFormat.PIECE; frame = next(in)) {
        stateCrc.update(frame.payload());
        stateBytes += frame.payload().length;
        restore.accept(frame.payload());
      }
      checkEnd(frame, in);
      restore.finish();
      return new Backup(header, machine, stateBytes);
    } catch (UnknownVersionException newer) {
      throw new BackupException("backup " + file + ": " + newer.getMessage(), newer);
    } catch (IllegalArgumentException invalid) {
      throw damaged(String.valueOf(invalid.getMessage()));
    }
  }

  private record Frame(int type, byte[] payload) {}

  private Frame next(DataInputStream in) throws IOException, BackupException {
    int type = in.readUnsignedByte();
    int length = in.readInt();
    if (length < 0 || length > BackupFormat.payloadBytesMax(type)) {
      throw damaged("a frame of type " + type + " claims " + length + " bytes");
    }
    byte[] payload = new byte[length];
    in.readFully(payload);
    if (in.readInt() != BackupFormat.checksum(type, payload)) {
      throw damaged("a frame has a wrong checksum after byte " + stateBytes + " of the state");
    }
    return new Frame(type, payload);
  }

  private void checkEnd(Frame frame, DataInputStream in) throws IOException, BackupException {
    if (frame.type() != BackupFormat.END || frame.payload().length != 12) {
      throw damaged("a frame of type " + frame.type() + " follows the state");
    }
    WireReader end = new WireReader(frame.payload());
    if (end.int64("bytes") != stateBytes || end.int32("crc") != (int) stateCrc.getValue()) {
      throw damaged("its state does not match the recorded length and checksum");
    }
    if (in.read() != -1) {
      throw damaged("there is data after its end");
    }
  }

  private BackupException damaged(String how) {
    return new BackupException("backup " + file + " is damaged: " + how + "; use another one");
  }
}
