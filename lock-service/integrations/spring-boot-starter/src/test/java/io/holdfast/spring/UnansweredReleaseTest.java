package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LeaseLostException;
import io.holdfast.spring.integration.HoldfastLockRegistry;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** The lease at the end of the work decides, although the session expires during the release. */
@Timeout(60)
class UnansweredReleaseTest {
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client =
      holdfast.newClient(it -> it.sessionTtl(Duration.ofSeconds(2)));

  static class Work {
    @HoldfastLock("{*names}")
    public String plain(List<String> names, Callable<String> work) throws Exception {
      return work.call();
    }

    @HoldfastLock(value = "a", keepFor = "1m")
    public String kept(Callable<String> work) throws Exception {
      return work.call();
    }

    @HoldfastLock("a")
    public CompletableFuture<String> future(Callable<String> work) throws Exception {
      return CompletableFuture.completedFuture(work.call());
    }
  }

  /** Virtual time passes only once the work has ended and its caller waits for the release. */
  private String inOutage(String kind, Duration rest) throws Exception {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Callable<String> work =
        () -> {
          holdfast.freeze(client);
          holdfast.advance(rest);
          ended.complete(true);
          return "done";
        };
    try (var context = new AnnotationConfigApplicationContext()) {
      context.register(HoldfastGuards.class, Work.class);
      context.registerBean(HoldfastClient.class, () -> client);
      context.refresh();
      Work bean = context.getBean(Work.class);
      FutureTask<String> call =
          new FutureTask<>(
              () ->
                  switch (kind) {
                    case "one" -> bean.plain(List.of("a"), work);
                    case "two" -> bean.plain(List.of("a", "b"), work);
                    case "kept" -> bean.kept(work);
                    case "future" -> bean.future(work).join();
                    case "client" -> client.lock("a").call(Duration.ZERO, lease -> work.call());
                    default ->
                        new HoldfastLockRegistry(client, "")
                            .executeLocked(
                                "a",
                                () -> {
                                  return work.call();
                                });
                  });
      Thread caller = new Thread(call);
      caller.start();
      ended.get();
      while (caller.isAlive() && !caller.getState().name().endsWith("WAITING")) {
        Thread.onSpinWait();
      }
      holdfast.advance(Duration.ofSeconds(20));
      return call.get();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"one", "two", "kept", "future", "client", "registry"})
  void workThatEndedUnderAValidLeaseSucceeds(String kind) throws Exception {
    try (LogLines log = new LogLines("io.holdfast.client")) {
      assertThat(inOutage(kind, Duration.ofMillis(500))).isEqualTo("done");
      assertThat(log.lines()).anyMatch(line -> line.contains("lock 'a' is not confirmed"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"one", "two", "kept", "future", "client", "registry"})
  void workThatOutlastedItsLeaseFails(String kind) {
    assertThatThrownBy(() -> inOutage(kind, Duration.ofSeconds(3)))
        .hasStackTraceContaining(LeaseLostException.class.getName());
  }
}
