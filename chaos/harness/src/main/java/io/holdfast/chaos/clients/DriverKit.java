package io.holdfast.chaos.clients;

import io.holdfast.chaos.kit.Driver;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.Nullable;

/**
 * Gives drivers the protocol's loop in each language, in a temporary directory that has nothing
 * else. It is unpacked from this jar, so it always matches the harness. Thread-safe.
 */
final class DriverKit {
  private static final List<String> SCRIPTS = List.of("holdfast_driver.py", "holdfast-driver.js");
  private static final List<String> CLASSES =
      List.of("Driver", "Client", "Hold", "Loop", "Worker", "Cancellation", "Json");

  private static @Nullable Path directory;

  private DriverKit() {}

  /** The variable has no prefix, because an embedded peer would reject it as an unknown setting. */
  static synchronized void addTo(Map<String, String> environment) throws IOException {
    if (directory == null || !Files.isDirectory(directory)) {
      directory = unpack();
    }
    environment.put("DRIVER_KIT", directory.toString());
    for (String path : List.of("PYTHONPATH", "NODE_PATH")) {
      environment.merge(
          path,
          directory.toString(),
          (own, kit) -> own.isEmpty() ? kit : own + File.pathSeparator + kit);
    }
  }

  private static Path unpack() throws IOException {
    Path kit = Files.createTempDirectory("holdfast-driver-kit").toAbsolutePath();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> FileUtils.deleteQuietly(kit.toFile()), "driver-kit"));
    for (String script : SCRIPTS) {
      copy(script, kit.resolve(script));
    }
    // Otherwise a package.json above the directory could declare the script an ES module.
    Files.writeString(kit.resolve("package.json"), "{}");
    try {
      for (String name : CLASSES) {
        Class<?> outer = Class.forName(Driver.class.getPackageName() + "." + name);
        for (Class<?> member : outer.getNestMembers()) {
          String file = member.getName().replace('.', '/') + ".class";
          copy("/" + file, kit.resolve(file));
        }
      }
    } catch (ClassNotFoundException e) {
      throw new IOException("the harness's jar lacks " + e.getMessage(), e);
    }
    return kit;
  }

  private static void copy(String resource, Path file) throws IOException {
    try (InputStream in = Driver.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IOException("the harness's jar lacks " + resource);
      }
      Files.createDirectories(file.getParent());
      Files.copy(in, file);
    }
  }
}
