package io.holdfast.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable write of a file outside the log. The content goes to {@code <name>.partial}, which is
 * fsynced and renamed, and then the directory is fsynced. After a crash the file therefore has its
 * old or its new content, and the new one if the write had returned. One writer per file.
 */
public final class DurableFile implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(DurableFile.class);

  private final Path file;
  private final Path partial;

  private DurableFile(Path file) {
    this.file = file.toAbsolutePath();
    this.partial = this.file.resolveSibling(this.file.getFileName() + ".partial");
  }

  /**
   * Begins a file whose content the caller writes to {@link #partial}. Its directory must exist.
   */
  public static DurableFile begin(Path file) throws IOException {
    DurableFile begun = new DurableFile(file);
    Files.deleteIfExists(begun.partial);
    return begun;
  }

  /**
   * Creates or replaces a file in UTF-8, and creates its directory if that is missing. A file that
   * has this content already is only fsynced, which needs no free space.
   */
  public static void write(Path file, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    createDirectories(directoryOf(file));
    if (hasContent(file, bytes)) {
      fsync(file);
      return;
    }
    try (DurableFile next = begin(file)) {
      Files.write(next.partial(), bytes);
      next.commit();
    }
  }

  /**
   * Writes output to a path that the user named. That may be a pipe, a device, a link or a mounted
   * file, which a rename would replace or fail on. So it is written in place, and a crash during
   * the write may leave a part of the text.
   */
  public static void writeOutput(Path file, String text) throws IOException {
    Files.writeString(file, text);
    if (Files.isRegularFile(file)) {
      fsync(file.toRealPath());
    }
  }

  /** Creates a directory and its missing parents durably. */
  public static void createDirectories(Path directory) throws IOException {
    new LocalDiskFiles(directory).createDirectory();
  }

  /** Where the content is written, and may be checked, before {@link #commit}. */
  public Path partial() {
    return partial;
  }

  /** Gives the content its name, in place of a file that has it. */
  public void commit() throws IOException {
    fsyncContent(partial);
    rename(partial, file);
  }

  /** Gives a file or a directory, whose content must be durable already, its final name. */
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    fsyncName(to);
  }

  /** Discards content that was not committed. */
  @Override
  public void close() throws IOException {
    Files.deleteIfExists(partial);
  }

  private static boolean hasContent(Path file, byte[] bytes) {
    try {
      return Files.size(file) == bytes.length && Arrays.equals(Files.readAllBytes(file), bytes);
    } catch (IOException missingOrUnreadable) {
      return false;
    }
  }

  private static void fsync(Path file) throws IOException {
    fsyncContent(file);
    fsyncName(file);
  }

  private static void fsyncContent(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }

  /** Some network file systems cannot fsync a directory, and Java does not report which error. */
  private static void fsyncName(Path file) {
    try {
      new LocalDiskFiles(directoryOf(file)).forceDirectory();
    } catch (IOException e) {
      LOG.warn(
          "{} was written, but a power failure may still lose it: its directory cannot be fsynced"
              + " ({})",
          file,
          e.toString());
    }
  }

  private static Path directoryOf(Path file) {
    return file.toAbsolutePath().resolveSibling(".");
  }
}
