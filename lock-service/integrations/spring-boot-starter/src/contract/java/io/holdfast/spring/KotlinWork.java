package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jetbrains.kotlin.cli.common.ExitCode;
import org.jetbrains.kotlin.cli.jvm.K2JVMCompiler;

/** A bean in real Kotlin, because Spring reads the compiler's metadata of suspend functions. */
final class KotlinWork {
  private static final String SOURCE =
      """
      import io.holdfast.spring.HoldfastLock
      import io.holdfast.spring.LeaderOnly
      import kotlinx.coroutines.Dispatchers
      import kotlinx.coroutines.flow.Flow
      import kotlinx.coroutines.flow.flow
      import kotlinx.coroutines.flow.flowOn
      import kotlinx.coroutines.reactor.awaitSingle
      import kotlinx.coroutines.withContext
      import org.springframework.scheduling.annotation.Scheduled
      import org.springframework.transaction.annotation.Transactional
      import reactor.core.publisher.Mono

      open class Suspending {
        @LeaderOnly("election") @HoldfastLock("lock") @Transactional("reactive")
        open suspend fun suspended(work: Mono<String>, cleanUp: Runnable): String =
          withContext(Dispatchers.IO) { try { work.awaitSingle() } finally { cleanUp.run() } }

        @LeaderOnly("election") @HoldfastLock("lock") @Transactional("reactive")
        open fun flow(work: Mono<String>, cleanUp: Runnable): Flow<String> = rows(work, cleanUp)

        @LeaderOnly("election") @HoldfastLock("lock") @Transactional("reactive")
        open suspend fun suspendedFlow(work: Mono<String>, cleanUp: Runnable): Flow<String> =
          withContext(Dispatchers.IO) { rows(work, cleanUp) }

        private fun rows(work: Mono<String>, cleanUp: Runnable): Flow<String> =
          flow { try { emit(work.awaitSingle()) } finally { cleanUp.run() } }.flowOn(Dispatchers.IO)
      }

      open class SuspendingJob {
        @Scheduled(cron = "0 0 3 * * *", zone = "UTC") @HoldfastLock("job", oncePerPeriod = true)
        open suspend fun report() { withContext(Dispatchers.IO) {} }
      }

      open class FlowJob {
        @Scheduled(cron = "0 0 3 * * *", zone = "UTC") @HoldfastLock("job", oncePerPeriod = true)
        open fun report(): Flow<Int> = flow { emit(1) }.flowOn(Dispatchers.IO)
      }
      """;

  private KotlinWork() {}

  /** Compiles once for the tests of both versions of Spring Boot. */
  static Class<?> load() throws IOException, ClassNotFoundException {
    Path folder =
        Path.of("../spring-boot-starter/target/kotlin-" + Integer.toHexString(SOURCE.hashCode()))
            .toAbsolutePath()
            .normalize();
    if (!Files.exists(folder.resolve("compiled"))) {
compile(folder, SOURCE);
      Files.createFile(folder.resolve("compiled"));
    }
    return new URLClassLoader(new URL[] {folder.toUri().toURL()}, KotlinWork.class.getClassLoader())
        .loadClass("Suspending");
  }

static void compile(Path folder, String code) throws IOException {
      Path source = Files.writeString(Files.createDirectories(folder).resolve("Work.kt"), code);
      ExitCode exit =
          new K2JVMCompiler()
              .exec(
                  System.err,
                  "-no-stdlib",
                  "-no-reflect",
                  "-nowarn",
                  "-jvm-target",
                  "17",
                  "-cp",
                  System.getProperty("java.class.path"),
                  "-d",
                  folder.toString(),
                  source.toString());
      assertThat(exit).isEqualTo(ExitCode.OK);
}
}
