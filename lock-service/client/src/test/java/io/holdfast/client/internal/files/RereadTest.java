package io.holdfast.client.internal.files;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixtures.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Files that change while they are in use. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RereadTest {
  private static final List<String> BROKEN = List.of("", "secret\nsecret", "secret\0");

  private final List<String> warnings = new ArrayList<>();

  @TempDir private Path folder;

  /** Replaces the target of a symbolic link, as Kubernetes does. */
  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void theTokenIsAlwaysTheLastGoodOneAndEachFailureIsReportedOnce() throws IOException {
    Path link = folder.resolve("token");
    Files.createSymbolicLink(link, Files.writeString(folder.resolve("first"), "secret"));
    Reread<String> token = TokenFile.open(link, "file", warnings::add);
    Random random = new Random(1);
    String good = "secret";
    int before = -1;
    int failures = 0;
    for (int step = 0; step < 200; step++) {
      Path target = folder.resolve("version-" + step);
      int fault = random.nextBoolean() ? -1 : random.nextInt(BROKEN.size() + 1);
      if (fault < 0) {
        good = "secret-" + step;
        Files.writeString(target, good + "\n");
      } else if (fault < BROKEN.size()) {
        Files.writeString(target, BROKEN.get(fault));
      }
      Files.move(Files.createSymbolicLink(folder.resolve("next"), target), link, REPLACE_EXISTING);
      failures += fault >= 0 && fault != before ? 1 : 0;
      before = fault;

      assertThat(List.of(token.get(), token.get())).containsOnly(good);
      assertThat(warnings).hasSize(failures);
    }
    assertThat(warnings).allMatch(it -> it.contains(link.toString()) && !it.contains("secret"));
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void aPipeIsReadOnce() throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    new ProcessBuilder("sh", "-c", "echo piped >\"$0\"", pipe.toString()).start();
    Reread<String> token = TokenFile.open(pipe, "file", warnings::add);
    assertThat(List.of(token.get(), token.get())).containsOnly("piped");
  }

  @Test
  void aRenewedCertificateIsUsedOnlyWithItsKey() throws Exception {
    Identity old = Identity.create(folder, "old");
    Identity renewed = Identity.create(folder, "renewed");
    TlsFiles.Own own = new TlsFiles.Own(old.certificateFile(), old.keyFile());
    Reread<SSLContext> tls = TlsFiles.open(renewed.certificateFile(), own, warnings::add);
    SSLContext first = tls.get();
    assertThat(tls.get()).isSameAs(first);
    assertThat(tls.firstFlaw()).isEmpty();

    Files.copy(renewed.certificateFile(), own.certificate(), REPLACE_EXISTING);
    assertThat(tls.get()).isSameAs(first);
    assertThat(warnings).singleElement().asString().contains("old.key is not the key of");
    assertThat(TlsFiles.open(own.certificate(), own, warnings::add).firstFlaw()).isPresent();

    Files.copy(renewed.keyFile(), own.key(), REPLACE_EXISTING);
    assertThat(tls.get()).isNotSameAs(first);
    assertThat(warnings).hasSize(1);
  }

  @Test
  void slowReadIsAwaitedAndOneThatHangsIsNot() throws Exception {
    Path file = Files.writeString(folder.resolve("token"), "old");
    Semaphore mayRead = new Semaphore(2);
    Reread.Source<String> source =
        new Reread.Source<>() {
          @Override
          public List<Path> files() {
            return List.of(file);
          }

          @Override
          public String read() throws IOException {
            mayRead.acquireUninterruptibly();
            return Files.readString(file);
          }

          @Override
          public String flaw(String content) {
            return null;
          }
        };
    Reread<String> patient = new Reread<>(source, warnings::add, TimeUnit.MINUTES.toNanos(1));
    Reread<String> token = new Reread<>(source, warnings::add);

    Files.writeString(file, "new");
    beginRead(patient, mayRead);
    CompletableFuture.delayedExecutor(400, TimeUnit.MILLISECONDS, task -> new Thread(task).start())
        .execute(() -> mayRead.release(2));
    assertThat(patient.get()).isEqualTo("new");

    beginRead(token, mayRead);
    assertThat(token.get()).isEqualTo("old");
    mayRead.release();
  }

  private static void beginRead(Reread<String> token, Semaphore mayRead) {
    new Thread(token::get).start();
    while (!mayRead.hasQueuedThreads()) {
      Thread.onSpinWait();
    }
  }
}
