package io.holdfast.server.backup;

import io.holdfast.locks.LockStateMachine;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.EntryType;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.log.RaftLog;
import io.holdfast.raft.spi.LogStorage.Recovered;
import io.holdfast.raft.spi.StateMachine;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.StoppedStore;
import io.holdfast.service.backup.BackupException;
import io.holdfast.service.backup.BackupFormat;
import io.holdfast.service.backup.BackupHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a backup from the data directory of a stopped peer. A peer does not store how much of its
 * log is committed, so the backup has all of it: any entry may have been acknowledged. One that was
 * not does no harm, because a restore ends every session and raises the tokens.
 */
public final class DirectoryBackup {
  private static final int PIECE_BYTES = 64 << 10;

  private DirectoryBackup() {}

  /**
   * Writes the backup, and changes nothing in the directory. Blocks.
   *
   * @return the peer whose directory it is
   * @throws BackupException if the directory is in use, damaged or without data
   */
  public static PeerId save(Path directory, Path file) throws BackupException, IOException {
    try (StoppedStore store = StoppedStore.open(directory)) {
      LockStateMachine machine = new LockStateMachine();
      BackupHeader header = replay(store, machine);
      if (header.last().equals(EntryId.NONE)) {
        throw new BackupException(directory + " holds no entries; use another peer's directory");
      }
      write(header, machine, file);
      return store.identity().peerId();
    } catch (StorageException refused) {
      // The message of damage advises a peer to start empty, but this may be the last copy.
      String why =
          refused
              .damage()
              .map(it -> it + ". The directory is damaged and was left unchanged; keep it")
              .orElse(String.valueOf(refused.getMessage()));
      throw new BackupException("no backup was made: " + why, refused);
    } catch (IllegalArgumentException | IllegalStateException refused) {
      throw new BackupException("no backup was made: " + refused.getMessage(), refused);
    }
  }

  private static BackupHeader replay(StoppedStore store, LockStateMachine machine) {
    Recovered stored = store.rescue();
    // The first release stored no members until they changed.
    Configuration members =
        Configuration.ofVoters(List.of(new Member(store.identity().peerId(), "", "")));
    EntryId last = EntryId.NONE;
    if (stored.snapshot().isPresent()) {
      SnapshotDescriptor snapshot = stored.snapshot().get();
      StateMachine.Restore restore = machine.beginRestore();
      store.readSnapshot(snapshot, restore::accept);
      restore.finish();
      members = snapshot.configuration();
      last = snapshot.last();
    }
    // A crash just after a leader's snapshot was stored leaves the log that it replaces.
    RaftLog log = new RaftLog(stored.head(), stored.entries());
    long end = log.contains(last) ? log.lastIndex() : last.index();
    while (last.index() < end) {
      Entry entry = log.entry(last.index() + 1);
      if (entry.type() == EntryType.COMMAND) {
        machine.apply(entry.id(), entry.payload());
        machine.drainEvents();
      } else if (entry.type() == EntryType.CONFIGURATION) {
        members = Configuration.decode(entry.payload());
      }
      last = entry.id();
    }
    return new BackupHeader(store.identity().clusterId(), last, members);
  }

  private static void write(BackupHeader header, LockStateMachine machine, Path file)
      throws IOException {
    BackupFormat.Writer writer = new BackupFormat.Writer();
    try (OutputStream out = Files.newOutputStream(file);
        StateMachine.SnapshotView view = machine.beginSnapshot()) {
      out.write(writer.begin(header));
      byte @Nullable [] piece = view.nextChunk(PIECE_BYTES);
      while (piece != null) {
        out.write(writer.piece(piece));
        piece = view.nextChunk(PIECE_BYTES);
      }
      out.write(writer.end());
    }
  }
}
