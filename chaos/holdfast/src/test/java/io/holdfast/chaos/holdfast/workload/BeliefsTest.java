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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /**
   * The call has 1 s and a grace of 2 s, and the process stands still for 2 s of them or at their
   * end.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 100, 400, 900, 1_500, 2_800})
  void timeInWhichTheProcessStoodStillDoesNotCountAgainstACall(int afterMillis) {
    var unused = beliefs.ends(first, "a wait", SECOND, new CompletableFuture<>());
    environment.run(Duration.ofMillis(afterMillis));
    environment.standStill(Duration.ofSeconds(2));
    environment.run(Duration.ofMillis(2_850 - afterMillis));
    assertThat(problems.all()).isEmpty();

    environment.run(Duration.ofMillis(2_200));
    assertThat(problems.all()).hasSize(1);
  }

  @Test
  void callMustEndDespiteRepeatedStallsIfTheProcessRunsMostOfTheTime() {
    var unused = beliefs.ends(first, "a wait", SECOND, new CompletableFuture<>());
    for (int stall = 0; stall < 20; stall++) {
      environment.run(Duration.ofMillis(800));
      environment.standStill(Duration.ofMillis(700));
    }
    assertThat(problems.all()).hasSize(1);
  }

  @Test
  void callGetsAsLongAgainAfterAStallThatCoversItsDeadline() {
    var unused = beliefs.ends(first, "a wait", SECOND, new CompletableFuture<>());
    environment.run(Duration.ofMillis(2_800));
    environment.standStill(Duration.ofSeconds(2));
    environment.run(Duration.ofMillis(1_850));
    assertThat(problems.all()).isEmpty();
  }

  @Test
  void callThatOutlastsItsTimeAndTheGraceIsAViolation() {
    var unused = beliefs.ends(first, "a wait", SECOND, new CompletableFuture<>());
    environment.run(Duration.ofMillis(2_990));
    assertThat(problems.all()).isEmpty();

    environment.run(Duration.ofMillis(20));
    assertThat(problems.all())
        .singleElement()
        .extracting(Problems.Problem::sentence)
        .asString()
        .contains("a wait did not complete in time");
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
