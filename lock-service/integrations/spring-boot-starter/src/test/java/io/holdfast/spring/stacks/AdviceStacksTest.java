package io.holdfast.spring.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.InMemoryHoldfast;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Draws stacks of real advice, return types and outcomes, and runs them on two instances. Bodies
 * never overlap, a call that reports success ran or was visibly skipped, and no hold remains.
 *
 * <p>A seed fixes the stack and the calls, but not the timing of threads. {@code
 * -Dholdfast.stacks.seed} sets the first seed, and {@code -Dholdfast.stacks.count} their number.
 */
@Tag("slow")
class AdviceStacksTest {
  private static final long FIRST_SEED = Long.getLong("holdfast.stacks.seed", 0);
  private static final int STACKS = Integer.getInteger("holdfast.stacks.count", 20);
  private static final int ROUNDS = 6;

  private final Logger skips = Logger.getLogger("io.holdfast.spring.skips");
  private final Queue<String> skipLog = new ConcurrentLinkedQueue<>();

  @BeforeEach
  void captureSkips() {
    skips.setFilter(entry -> !skipLog.add(entry.getMessage()));
  }

  @AfterEach
  void releaseSkips() {
    skips.setFilter(null);
  }

  static LongStream seeds() {
    return LongStream.range(FIRST_SEED, FIRST_SEED + STACKS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void theLockCoversTheWorkUnderAnyAdvice(long seed) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    Stack stack = Stack.draw(random);
    List<Round> rounds = new ArrayList<>();
    try (InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
        HoldfastClient observer = holdfast.newClient();
        var first = stack.start(holdfast::newClient);
        var second = stack.start(holdfast::newClient)) {
      List<Jobs> instances = List.of(first.getBean(Jobs.class), second.getBean(Jobs.class));
      // Goes on until a body has succeeded, so that no stack passes by rejecting every call.
      while (rounds.size() < ROUNDS || rounds.stream().noneMatch(Round::hasWorked)) {
        assertThat(rounds.size())
            .as(
                "rounds without work in %s: %s",
                stack, rounds.stream().map(Round::lastFailure).distinct().toList())
            .isLessThan(5 * ROUNDS);
        List<Call.Script> scripts =
            rounds.isEmpty() ? Call.Script.loneRetry(random) : Call.Script.drawConcurrent(random);
        Round round = new Round("orders-" + rounds.size(), observer, scripts);
        rounds.add(round);
        round.run(instances, skipLog);
      }
    }
    assertThat(rounds.stream().flatMap(round -> round.violations().stream()))
        .as("seed %d: %s", seed, stack)
        .isEmpty();
  }
}
