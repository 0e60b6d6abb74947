package io.holdfast.chaos.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.client.Lease;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BeliefsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final MemoryEnvironment environment = new MemoryEnvironment(1);
  private final Problems problems = new Problems();
  private final WorkloadContext context =
      new WorkloadContext(
          environment,
          new Recorder(new StringWriter(), environment::nowNanos),
          WorkloadContext.Load.DEFAULT,
          "beliefs/",
          problems);
  private final Beliefs beliefs = new Beliefs(context);
  private final Loops loops = new Loops(context, "beliefs");
  private final Application first = new Application(context, beliefs, loops, "first", () -> {});
  private final Application second = new Application(context, beliefs, loops, "second", () -> {});

  @Test
  void twoHoldersOfOneLockAreAViolation() {
    beliefs.relies(first, leaseFrom(environment));
    beliefs.relies(second, leaseFrom(new MemoryEnvironment(2)));
    assertThat(problems.all())
        .singleElement()
        .extracting(Problems.Problem::sentence)
        .asString()
        .contains("are valid at the same time");
  }

  /** Its client had the answer when it died, and the application hears of it afterwards. */
  @Test
  void processThatDiedReliesOnNothing() {
    environment.runUntilDone(first.die(), SECOND);
    beliefs.relies(first, leaseFrom(environment));
    beliefs.relies(second, leaseFrom(new MemoryEnvironment(2)));
    assertThat(problems.all()).isEmpty();
  }

  /** Each environment has a service of its own, which knows nothing of the other's holders. */
  private Lease leaseFrom(MemoryEnvironment service) {
    WorkloadContext.Load load = context.load();
    CompletableFuture<Lease> lease =
        service
            .newClient(new ClientOptions("holder", load.sessionTtl(), load.requestTimeout()))
            .api()
            .lock("beliefs/lock")
            .acquireAsync();
    service.runUntilDone(lease.thenAccept(granted -> {}), SECOND);
    return lease.join();
  }
}
