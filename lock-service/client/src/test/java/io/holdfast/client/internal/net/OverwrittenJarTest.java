package io.holdfast.client.internal.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.LossReason;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A deploy writes over the jar of a running application, which is then told to stop. */
@Timeout(240)
class OverwrittenJarTest {
  @TempDir private Path directory;

  /** An application in a class loader of its own. */
  public static final class Application implements Callable<String> {
    private final HoldfastClient client;
    private final Lease released;
    private final Lease lost;
    private final CompletableFuture<LossReason> loss = new CompletableFuture<>();

    /** It has a client and two locks. */
    public Application(String address) throws InterruptedException {
      client =
          HoldfastClient.builder().endpoints(address).sessionTtl(Duration.ofSeconds(2)).build();
      released = client.lock("a").acquire();
      lost = client.lock("b").acquire();
      lost.onLost(loss::complete);
    }

    /** Releases, learns of a loss, and closes. */
    @Override
    public String call() throws Exception {
      released.release();
      String reason = loss.get(60, TimeUnit.SECONDS).toString();
      try {
        lost.release();
      } catch (HoldfastException expected) {
        reason += " " + expected.getClass().getSimpleName();
      }
      client.close();
      return reason;
    }
  }

  /** Notices when the client begins to load its classes ahead. */
  private static final class Loader extends URLClassLoader {
    final CountDownLatch preloading = new CountDownLatch(1);

    Loader(List<URL> urls) {
      super(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (Thread.currentThread().getName().equals("holdfast-classes")) {
        preloading.countDown();
      }
      return super.findClass(name);
    }
  }

  @Test
  void theClientReleasesTellsOfALossAndCloses() throws Exception {
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(copied(Path.of(entry)).toUri().toURL());
    }
    try (LoopbackPeer peer = new LoopbackPeer();
        Loader loader = new Loader(urls)) {
      Callable<?> application =
          (Callable<?>)
              loader
                  .loadClass(Application.class.getName())
                  .getConstructor(String.class)
                  .newInstance(peer.address());
      loader.preloading.await();
      while (Thread.getAllStackTraces().keySet().stream()
          .anyMatch(thread -> thread.getName().equals("holdfast-classes"))) {
        Thread.onSpinWait();
      }
      deleteClasses();
      CompletableFuture<Object> stopped = new CompletableFuture<>();
      new Thread(
              () -> {
                try {
                  stopped.complete(application.call());
                } catch (Throwable failed) {
                  stopped.completeExceptionally(failed);
                }
              })
          .start();
      peer.endSessions();
      assertThat(stopped.get(120, TimeUnit.SECONDS).toString()).endsWith("LeaseLostException");
    }
  }

  /** Folders of classes are copied, so that they can be lost; jars of others stay. */
  private Path copied(Path entry) throws IOException {
    if (!Files.isDirectory(entry)) {
      return entry;
    }
    Path target = Files.createTempDirectory(directory, "classes");
    try (Stream<Path> files = Files.walk(entry)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = target.resolve(entry.relativize(file).toString());
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
    return target;
  }

  private void deleteClasses() throws IOException {
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
