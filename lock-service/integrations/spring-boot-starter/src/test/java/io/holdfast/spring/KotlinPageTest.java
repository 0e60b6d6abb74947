package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.InMemoryHoldfast;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class KotlinPageTest {
  @Test
  void eachKotlinCallOfTheManualCompilesAndHoldsItsLock(@TempDir Path folder) throws Exception {
    String page = Files.readString(Path.of("../../../docs/client.md"));
    KotlinWork.compile(
        folder,
        """
        import java.time.Duration
        fun example(client: io.holdfast.client.HoldfastClient): List<Int> {
          val holders = mutableListOf<Int>()
          fun ship(token: Long) = "$token".also { holders += client.reads().lock("orders/42").holders().size }
          %s
          return holders
        }
        """
            .formatted(page.replaceFirst("(?s).*```kotlin(.*?)```.*", "$1")));
    try (var loader =
            new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
        InMemoryHoldfast holdfast = new InMemoryHoldfast()) {
      assertThat(
              loader
                  .loadClass("WorkKt")
                  .getMethod("example", HoldfastClient.class)
                  .invoke(null, holdfast.newClient()))
          .isEqualTo(List.of(1, 1, 1, 1));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"lock(name)", "locks(name)", "lock(name).asLock()", "lock(name).oncePer(period)"})
  void kotlinsOwnRunDoesNotCompileOnALock(String lock, @TempDir Path folder) throws Exception {
    String code =
        "import io.holdfast.client.*\n"
            + "fun f(client: HoldfastClient, name: String, period: JobPeriod) { client.%s.%s {} }";
    KotlinWork.compile(folder, code.formatted(lock, "run<Exception>"));
    assertThatThrownBy(() -> KotlinWork.compile(folder, code.formatted(lock, "run")))
        .hasMessageContaining("COMPILATION_ERROR");
  }
}
