package io.holdfast.server;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Differs once a file has been changed or touched. Time and size alone would miss a revoked token:
 * hashes have one length, and Nix gives all files one time.
 */
record FileStamp(String timeAndSize, String digest) {
  /** The next attempt to read the file will say why. */
  static final FileStamp MISSING = new FileStamp("", "");

  /**
   * @param former keeps its digest if the file cannot be read, so that a lack of file descriptors
   *     does not look like a change
   */
  static FileStamp of(Path file, FileStamp former) {
    BasicFileAttributes attributes;
    try {
      attributes = Files.readAttributes(file, BasicFileAttributes.class);
    } catch (IOException e) {
      return MISSING;
    }
    String timeAndSize = attributes.lastModifiedTime() + "/" + attributes.size();
    try {
      return new FileStamp(
          timeAndSize,
          attributes.isRegularFile() // A read of a pipe could block.
              ? MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString()
              : "");
    } catch (IOException e) {
      return new FileStamp(timeAndSize, former.digest());
    }
  }
}
