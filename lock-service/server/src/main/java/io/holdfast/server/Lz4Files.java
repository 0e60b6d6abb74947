package io.holdfast.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import net.jpountz.util.Native;
import net.jpountz.xxhash.XXHashFactory;
import org.slf4j.LoggerFactory;

/**
 * MapDB loads the native code of lz4-java, which unpacks itself into a temporary file (two in older
 * versions) and deletes it only at an orderly exit. Each crash of a peer would leave one.
 */
final class Lz4Files {
  private static final Path MAPPINGS = Path.of("/proc/self/maps");
  private static final Pattern UNPACKED = Pattern.compile("liblz4-java-\\d+\\.so");

  private Lz4Files() {}

  /** Loads the library and deletes this process's files, which it does not need once mapped. */
  static void loadAndDelete() {
    if (!Files.isReadable(MAPPINGS)) {
      return;
    }
    XXHashFactory unused = XXHashFactory.fastestInstance();
    if (!Native.isLoaded()) {
      return; // A mapped library then belongs to the application's own copy of lz4-java.
    }
    try {
      Matcher name = UNPACKED.matcher(Files.readString(MAPPINGS, StandardCharsets.ISO_8859_1));
      if (name.find()) {
        Path folder = Path.of(System.getProperty("java.io.tmpdir"));
        Files.deleteIfExists(folder.resolve(name.group()));
        Files.deleteIfExists(folder.resolve(name.group() + ".lck"));
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(Lz4Files.class).debug("temporary files of LZ4 stay until exit", e);
    }
  }
}
