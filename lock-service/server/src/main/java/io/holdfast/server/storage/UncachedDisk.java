package io.holdfast.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SortedSet;

/**
 * A read-only view of a directory that bypasses the page cache, which would hide a bad sector until
 * the machine restarts. Where the file system has no direct I/O, it reads through the cache. Owned
 * by one thread.
 */
final class UncachedDisk implements DiskFiles {
  /** Runs before each read. It may wait, or end the reading with an exception. */
  interface Pace {
    void beforeRead() throws IOException;
  }

  private final Path directory;
  private final DiskFiles cached;
  private final Pace pace;
  private ByteBuffer buffer = ByteBuffer.allocateDirect(0);
  private boolean directIoWorked;

  UncachedDisk(Path directory, Pace pace) {
    this.directory = directory;
    this.cached = new LocalDiskFiles(directory);
    this.pace = pace;
  }

  @Override
  public DiskFile open(String name) throws IOException {
    try {
      return hasDirectIo(name)
          ? openDirect(name)
          : new BlockReader(FileChannel.open(directory.resolve(name), StandardOpenOption.READ), 1);
    } catch (IOException e) {
      throw LocalDiskFiles.classify(directory.resolve(name), e);
    }
  }

  /**
   * Some file systems refuse direct I/O only at a read, which looks like a bad sector. So any file
   * that can be read decides for all, beginning with this one. The lock file is left out: closing
   * it would release the lock.
   */
  boolean hasDirectIo(String name) throws IOException {
    directIoWorked =
        directIoWorked
            || readsDirectly(name)
            || list().stream().filter(FileNames::isOfStore).anyMatch(this::readsDirectly);
    return directIoWorked;
  }

  private boolean readsDirectly(String name) {
    try (DiskFile file = openDirect(name)) {
      return file.read(0, new byte[1], 0, 1) == 1;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  private DiskFile openDirect(String name) throws IOException {
    Path path = directory.resolve(name);
    int blockBytes = (int) Files.getFileStore(path).getBlockSize();
    if (Integer.bitCount(blockBytes) != 1) {
      throw new IOException("no buffer can be aligned to blocks of " + blockBytes + " bytes");
    }
    return new BlockReader(FileChannel.open(path, StandardOpenOption.READ, direct()), blockBytes);
  }

  /** The option is in the module jdk.unsupported, which an application's runtime may lack. */
  private static OpenOption direct() throws IOException {
    try {
      return (OpenOption)
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    } catch (ReflectiveOperationException e) {
      throw new IOException("this runtime has no direct I/O", e);
    }
  }

  /** Java 17 fails when it frees the aligned buffers that it would make by itself. */
  private ByteBuffer aligned(int bytes, int blockBytes) {
    if (buffer.capacity() < bytes + blockBytes) {
      buffer = ByteBuffer.allocateDirect(bytes + blockBytes);
    }
    return buffer.alignedSlice(blockBytes).limit(bytes);
  }

  @Override
  public SortedSet<String> list() throws IOException {
    return cached.list();
  }

  @Override
  public String describe(String name) {
    return cached.describe(name);
  }

  @Override
  public Closeable lock() throws IOException {
    throw readOnly();
  }

  @Override
  public DiskFile create(String name) throws IOException {
    throw readOnly();
  }

  @Override
  public void rename(String from, String to) throws IOException {
    throw readOnly();
  }

  @Override
  public void delete(String name) throws IOException {
    throw readOnly();
  }

  @Override
  public void forceDirectory() throws IOException {
    throw readOnly();
  }

  private static IOException readOnly() {
    return new IOException("this view of the data directory is read-only");
  }

  /** Reads whole, aligned blocks, as direct I/O requires. */
  private final class BlockReader implements DiskFile {
    private final FileChannel channel;
    private final int blockBytes;

    BlockReader(FileChannel channel, int blockBytes) {
      this.channel = channel;
      this.blockBytes = blockBytes;
    }

    @Override
    public int read(long offset, byte[] into, int from, int length) throws IOException {
      pace.beforeRead();
      int skipped = (int) (offset % blockBytes);
      long start = offset - skipped;
      ByteBuffer blocks =
          aligned((skipped + length + blockBytes - 1) / blockBytes * blockBytes, blockBytes);
      try {
        int read = 1;
        while (read > 0 && blocks.hasRemaining() && blocks.position() % blockBytes == 0) {
          read = channel.read(blocks, start + blocks.position());
        }
      } catch (IOException e) {
        throw new UnreadableException(e);
      }
      int available = Math.max(0, Math.min(length, blocks.position() - skipped));
      blocks.get(skipped, into, from, available);
      return available;
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void write(long offset, byte[] bytes, int from, int length) throws IOException {
      throw readOnly();
    }

    @Override
    public void force() throws IOException {
      throw readOnly();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
