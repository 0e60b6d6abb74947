package io.holdfast.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileStampTest {
  @TempDir private Path folder;

  @Test
  void aStampChangesWithTheContentOrTheTime() throws IOException {
    FileStamp first = stamp("revoked", 1_000);

    assertThat(stamp("revoked", 1_000)).isEqualTo(first);
    assertThat(stamp("current", 1_000)).isNotEqualTo(first);
    assertThat(stamp("revoked", 2_000)).isNotEqualTo(first);
  }

  private FileStamp stamp(String content, long millis) throws IOException {
    Path file = Files.writeString(folder.resolve("secret"), content);
    return FileStamp.of(
        Files.setLastModifiedTime(file, FileTime.fromMillis(millis)), FileStamp.MISSING);
  }
}
