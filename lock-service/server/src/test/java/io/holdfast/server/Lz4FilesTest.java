package io.holdfast.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.jpountz.xxhash.XXHashFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class Lz4FilesTest {
  /** In a class loader of its own, as in holdfast-embedded, lz4-java uses its Java code. */
  @Test
  void onlyThePeerThatLoadedTheNativeLibraryDeletesItsFiles() throws Exception {
    XXHashFactory unused = XXHashFactory.nativeInstance();
    Matcher name =
        Pattern.compile("liblz4-java-\\d+\\.so")
            .matcher(Files.readString(Path.of("/proc/self/maps"), ISO_8859_1));
    assertThat(name.find()).isTrue();
    Path file = Path.of(System.getProperty("java.io.tmpdir"), name.group() + ".lck");
    Files.write(file, new byte[0]);
    URL[] code =
        Stream.of(Lz4Files.class, XXHashFactory.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    try (URLClassLoader guest = new URLClassLoader(code, null)) {
      Method run = guest.loadClass(Lz4Files.class.getName()).getDeclaredMethod("loadAndDelete");
      run.setAccessible(true);
      run.invoke(null);
    }
    assertThat(file).exists();
    Lz4Files.loadAndDelete();
    assertThat(file).doesNotExist();
  }
}
