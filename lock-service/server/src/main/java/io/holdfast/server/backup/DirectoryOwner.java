package io.holdfast.server.backup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The user who will run the peer, as far as the file system shows it: the owner of the data
 * directory or, if that is missing, of its nearest parent.
 */
final class DirectoryOwner {
  private static final String USER = "unix:uid";
  private static final String GROUP = "unix:gid";
  private static final Integer ROOT = 0;

  private final Path directory;
  private final Path existing;

  private DirectoryOwner(Path directory, Path existing) {
    this.directory = directory;
    this.existing = existing;
  }

  /** Call it before anything is created. */
  static DirectoryOwner of(Path dataDirectory) {
    Path directory = dataDirectory.toAbsolutePath().normalize();
    Path existing = directory;
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    return new DirectoryOwner(directory, existing);
  }

  /** Gives the owner the files and directories that root has created since. */
  void takeOver() throws IOException {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")
        || ROOT.equals(Files.getAttribute(existing, USER))) {
      return;
    }
    List<Path> files;
    try (Stream<Path> listed = Files.list(directory)) {
      files = listed.toList();
    }
    for (Path file : files) {
      takeOver(file);
    }
    for (Path created = directory;
        created != null && !created.equals(existing);
        created = created.getParent()) {
      takeOver(created);
    }
  }

  private void takeOver(Path path) throws IOException {
    if (ROOT.equals(Files.getAttribute(path, USER, NOFOLLOW_LINKS))) {
      Files.setAttribute(path, GROUP, Files.getAttribute(existing, GROUP), NOFOLLOW_LINKS);
      Files.setAttribute(path, USER, Files.getAttribute(existing, USER), NOFOLLOW_LINKS);
    }
  }
}
