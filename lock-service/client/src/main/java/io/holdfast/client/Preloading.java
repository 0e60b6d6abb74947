package io.holdfast.client;

import io.holdfast.api.Reply;
import io.holdfast.client.spi.ClientRuntime;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;

/**
 * Loads all classes of the client soon after its start. If a deployment overwrites the jar of a
 * running application, only the loaded classes remain. The client must still be able to report
 * losses, release and close.
 */
final class Preloading {
  private static final String THREAD = "holdfast-classes";

  /** The first acquire does not compete with the loading, and a short program never pays for it. */
  private static final long DELAY_NANOS = 1_000_000_000;

  private static final AtomicBoolean BEGUN = new AtomicBoolean();

  private Preloading() {}

  /** Loads the classes once, in the background, unless the runtime is closed before. */
  static void schedule(ClientRuntime runtime) {
    runtime.execute(() -> runtime.schedule(DELAY_NANOS, Preloading::begin));
  }

  private static void begin() {
    if (BEGUN.compareAndSet(false, true)) {
      Thread thread = new Thread(Preloading::run, THREAD);
      thread.setDaemon(true);
      thread.start();
    }
  }

  private static void run() {
    load(HoldfastClient.class);
    load(Reply.class);
  }

  /**
   * Loads all classes in the package of a class and below. If they cannot be listed, they load when
   * needed.
   */
  private static void load(Class<?> one) {
    URL url = one.getResource(one.getSimpleName() + ".class");
    if (url == null) {
      return;
    }
    String packagePath = one.getPackageName().replace('.', '/') + "/";
    try {
      for (String entry : entries(url, packagePath)) {
        if (entry.startsWith(packagePath) && entry.endsWith(".class")) {
          String name = entry.substring(0, entry.length() - ".class".length()).replace('/', '.');
          Class.forName(name, true, one.getClassLoader());
        }
      }
    } catch (IOException | URISyntaxException | ClassNotFoundException | LinkageError notListed) {
      // Then each class is loaded when it is first needed, as usual.
    }
  }

  private static List<String> entries(URL url, String packagePath)
      throws IOException, URISyntaxException {
    URLConnection connection = url.openConnection();
    if (connection instanceof JarURLConnection jarConnection) {
      JarFile jar = jarConnection.getJarFile();
      return jar.stream().map(ZipEntry::getName).toList();
    }
    Path folder = Path.of(url.toURI()).getParent();
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .map(file -> packagePath + folder.relativize(file).toString().replace('\\', '/'))
          .toList();
    }
  }
}
