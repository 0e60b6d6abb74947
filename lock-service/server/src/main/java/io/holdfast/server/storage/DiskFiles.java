package io.holdfast.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedSet;

/**
 * The one directory the storage lives in, with as few operations as possible. Everything below
 * MapDB goes through it, so that a test or a simulator can replace the disk. A new, renamed or
 * deleted file is durable only after {@link #forceDirectory()}; written bytes only after {@link
 * DiskFile#force()}.
 */
public interface DiskFiles {
  /** An existing directory of the local file system. */
  static DiskFiles local(Path directory) {
    return new LocalDiskFiles(directory);
  }

  /**
   * Keeps every other process, and every other user within this one, out until it is closed.
   *
   * @throws io.holdfast.raft.spi.StorageException if the directory is in use
   */
  Closeable lock() throws IOException;

  /** Names of the files in the directory. */
  SortedSet<String> list() throws IOException;

  /** Creates a file, or empties the one of this name. */
  DiskFile create(String name) throws IOException;

  /**
   * Opens a file for reading and writing.
   *
   * @throws java.nio.file.NoSuchFileException if there is none
   */
  DiskFile open(String name) throws IOException;

  /** Renames a file atomically, over another of the new name. */
  void rename(String from, String to) throws IOException;

  /** Deletes a file that is no longer needed. One whose inode is unreadable may stay listed. */
  void delete(String name) throws IOException;

  /**
   * Makes all names durable.
   *
   * @throws java.nio.file.FileSystemException only if the force was not begun
   */
  void forceDirectory() throws IOException;

  /** The file's name for messages to operators. */
  String describe(String name);

  /** The disk could not deliver a file's bytes or inode: a bad sector, or a volume that is away. */
  final class UnreadableException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnreadableException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** One open file. Used by one thread at a time. */
  interface DiskFile extends Closeable {
    void write(long offset, byte[] bytes, int from, int length) throws IOException;

    /** Returns the number of bytes read, which is smaller than {@code length} only at the end. */
    int read(long offset, byte[] into, int from, int length) throws IOException;

    long size() throws IOException;

    /** Makes all written bytes durable. */
    void force() throws IOException;
  }
}
