package io.holdfast.client.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(ints = {1, 8_192, 8_193, 100_000})
  void aFileIsReadUpToTheLimitAndNoFurther(int size) throws IOException {
    byte[] content = new byte[size];
    new Random(size).nextBytes(content);
    Path file = Files.write(folder.resolve("file"), content);
    assertThat(TextFile.bytes(file, size)).isEqualTo(content);
    assertThatThrownBy(() -> TextFile.bytes(file, size - 1))
        .hasMessage("it is longer than " + (size - 1) + " bytes");
  }

  @Test
  void theLimitIsNotAllocated() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "small");
    assertThat(TextFile.read(file, Integer.MAX_VALUE - 1)).isEqualTo("small");
  }
}
