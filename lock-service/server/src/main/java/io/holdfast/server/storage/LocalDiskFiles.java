package io.holdfast.server.storage;

import io.holdfast.raft.spi.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.Pipe;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A directory of the local file system. */
final class LocalDiskFiles implements DiskFiles {
  private static final Logger LOG = LoggerFactory.getLogger(LocalDiskFiles.class);

  static final String LOCK_FILE = "LOCK";
  private static final long ROOM_BYTES = 1 << 20;

  private final Path directory;

  private final Set<StandardOpenOption> access;

  LocalDiskFiles(Path directory) {
    this(directory, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
  }

  private LocalDiskFiles(Path directory, Set<StandardOpenOption> access) {
    this.directory = directory;
    this.access = access;
  }

  /** Opens its files without write access. */
  static LocalDiskFiles readOnly(Path directory) {
    return new LocalDiskFiles(directory, Set.of(StandardOpenOption.READ));
  }

  /** Creates the directory, durably, if it is missing. */
  void createDirectory() throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    Path existing = absolute;
    while (existing != null && !Files.isDirectory(existing)) {
      existing = existing.getParent();
    }
    Files.createDirectories(absolute);
    for (Path created = absolute;
        created != null && !created.equals(existing);
        created = created.getParent()) {
      Path parent = created.getParent();
      if (parent != null) {
        force(parent);
      }
    }
  }

  /**
   * Whether a write or a new file may have failed because the machine has no disk space, no inode
   * or no file descriptor left.
   */
  boolean lacksRoom(IOException failure) {
    try {
      return lacksDescriptors()
          || saysNoSpace(failure)
          || Files.getFileStore(directory).getUsableSpace() < ROOM_BYTES;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Java can neither count inodes nor tell an error's number, and its text is in the machine's
   * language. So this compares it with that of a device that is always full, where there is one.
   */
  private static boolean saysNoSpace(IOException failure) {
    try (FileChannel full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
      full.write(ByteBuffer.allocate(1));
      return false;
    } catch (FileSystemException noSuchDevice) {
      return false;
    } catch (IOException noSpace) {
      return String.valueOf(failure.getMessage()).endsWith(String.valueOf(noSpace.getMessage()));
    }
  }

  /** Tries to get some, because to count them takes one too. A pipe needs no disk. */
  private static boolean lacksDescriptors() {
    try {
      Pipe pipe = Pipe.open();
      pipe.sink().close();
      pipe.source().close();
      return false;
    } catch (IOException none) {
      return true;
    }
  }

  @Override
  public Closeable lock() throws IOException {
    Path file = directory.resolve(LOCK_FILE);
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = tryLock(channel, false);
    if (lock == null) {
      channel.close();
      throw new StorageException(
          "data directory "
              + directory
              + " is in use: file "
              + file
              + " is locked. Stop the other process, or give this peer a directory of its own");
    }
    HeldLocks.add(file, channel);
    return channel;
  }

  /** As {@link #lock}, for a reader. A copied directory may have no lock file, and gets none. */
  Closeable lockShared() throws IOException {
    Path file = directory.resolve(LOCK_FILE);
    if (!Files.exists(file)) {
      return () -> {};
    }
    if (!HeldLocks.contains(file)) {
      FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
      if (tryLock(channel, true) != null) {
        return channel;
      }
      channel.close();
    }
    throw new StorageException("data directory " + directory + " is in use; stop its peer first");
  }

  private static @Nullable FileLock tryLock(FileChannel channel, boolean shared)
      throws IOException {
    try {
      return channel.tryLock(0, Long.MAX_VALUE, shared);
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  @Override
  public SortedSet<String> list() throws IOException {
    SortedSet<String> names = new TreeSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (isListed(file)) {
          names.add(file.getFileName().toString());
        }
      }
    } catch (DirectoryIteratorException e) {
      throw new IOException(directory + " cannot be listed", e);
    }
    return names;
  }

  /** {@link Files#isRegularFile} would take a file whose inode cannot be read for a missing one. */
  private static boolean isListed(Path file) throws IOException {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class).isRegularFile();
    } catch (NoSuchFileException deleted) {
      return false;
    } catch (IOException e) {
      String name = file.getFileName().toString();
      boolean matters = FileNames.isOfStore(name) || SetAsideFiles.isOfHealing(name);
      if (matters && e instanceof AccessDeniedException) {
        throw e;
      }
      return matters;
    }
  }

  /** The failure of an operation on a file, as a read error if the file's inode is unreadable. */
  static IOException classify(Path file, IOException failure) {
    try {
      BasicFileAttributes unused = Files.readAttributes(file, BasicFileAttributes.class);
      return failure;
    } catch (NoSuchFileException | AccessDeniedException noDamage) {
      return failure;
    } catch (IOException unreadable) {
      return new UnreadableException(failure);
    }
  }

  @Override
  public DiskFile create(String name) throws IOException {
    return new LocalFile(
        FileChannel.open(
            directory.resolve(name),
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE));
  }

  @Override
  public DiskFile open(String name) throws IOException {
    try {
      return new LocalFile(FileChannel.open(directory.resolve(name), access));
    } catch (IOException e) {
      throw classify(directory.resolve(name), e);
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(
        directory.resolve(from),
        directory.resolve(to),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      Files.deleteIfExists(directory.resolve(name));
    } catch (IOException e) {
      if (!(classify(directory.resolve(name), e) instanceof UnreadableException)) {
        throw e;
      }
      LOG.warn(
          "{} is no longer needed, but cannot be deleted: {}. Next step: check the file system",
          describe(name),
          e.toString());
    }
  }

  @Override
  public void forceDirectory() throws IOException {
    force(directory);
  }

  @Override
  public String describe(String name) {
    return directory.resolve(name).toString();
  }

  private static void force(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private record LocalFile(FileChannel channel) implements DiskFile {
    @Override
    public void write(long offset, byte[] bytes, int from, int length) throws IOException {
      ByteBuffer buffer = ByteBuffer.wrap(bytes, from, length);
      long position = offset;
      while (buffer.hasRemaining()) {
        position += channel.write(buffer, position);
      }
    }

    @Override
    public int read(long offset, byte[] into, int from, int length) throws IOException {
      ByteBuffer buffer = ByteBuffer.wrap(into, from, length);
      try {
        while (buffer.hasRemaining()) {
          if (channel.read(buffer, offset + length - buffer.remaining()) < 0) {
            break;
          }
        }
      } catch (ClosedChannelException interrupted) {
        throw interrupted;
      } catch (IOException e) {
        throw new UnreadableException(e);
      }
      return length - buffer.remaining();
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void force() throws IOException {
      channel.force(false);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
