package io.holdfast.raft.driver;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jetbrains.lincheck.datastructures.verifier.EpsilonVerifier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The mailbox and its inline turns under Lincheck, which may switch threads at every shared access.
 * It tries interleavings with few switches first, and counts a thread that blocks as a switch. So
 * each race starts from a loop at rest, and nothing in it waits.
 */
@Tag("nightly")
@Timeout(value = 30, unit = TimeUnit.MINUTES) // Lincheck spins, which is slow on a busy machine.
class MailboxInterleavingsTest {
  private static final int INTERLEAVINGS = Integer.getInteger("holdfast.interleavings", 1_000);
  private static final long TIMER_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long EARLY_TIMER_NANOS = TimeUnit.SECONDS.toNanos(1);

  @ParameterizedTest(name = "{0} against {1}")
  @CsvSource({
    "offer, offer",
    "offer, fireTimer",
    "offerMoreThanAVisitRuns, fireTimer",
    "offerEarlyTimer, fireTimer",
    "offer, close",
    "offerFailure, close"
  })
  void turnsNeverOverlapAndNoWakeUpIsLost(String one, String other) throws Exception {
    List<List<Actor>> threads = List.of(List.of(actor(one)), List.of(actor(other)));
    new ModelCheckingOptions()
        .iterations(0)
        .addCustomScenario(new ExecutionScenario(List.of(), threads, List.of(), null))
        .invocationsPerIteration(INTERLEAVINGS)
        .minimizeFailedScenario(false)
        .verifier(EpsilonVerifier.class)
        .addGuarantee(forClasses(OwnThread.class.getCanonicalName()).allMethods().treatAsAtomic())
        // These run under the mailbox's monitor, where more switches would show nothing new.
        .addGuarantee(forClasses(name -> name.startsWith("java.util.Array")).allMethods().ignore())
        .addGuarantee(forClasses(Mailbox.class.getName()).methods("takeTasks").ignore())
        .check(Race.class);
  }

  private static Actor actor(String method) throws NoSuchMethodException {
    return new Actor(Race.class.getMethod(method), List.of());
  }

  /** A real mailbox under a real runner. Lincheck makes an instance for each interleaving. */
  public static final class Race implements EventLoop {
    private final Mailbox mailbox = new Mailbox(new NodeLimits(8, 1 << 20, 8, 1, 1));
    private final OwnThread own = new OwnThread();
    private final NodeRunner runner = new NodeRunner(this, "loop", NodeRunner.Visits.AT_ONCE, own);
    private final AtomicInteger inTurn = new AtomicInteger();
    private final AtomicInteger tasksLeft = new AtomicInteger();
    private long timerNanos = TIMER_NANOS;
    private long wakeNanos;
    private boolean overlapped;
    private boolean closed;
    private boolean ended;

    public Race() {
      runner.start();
      runOwnThread();
    }

    public void offer() {
      submit(() -> {});
    }

    public void offerMoreThanAVisitRuns() {
      submit(() -> submit(this::offer));
    }

    public void offerEarlyTimer() {
      submit(() -> timerNanos = EARLY_TIMER_NANOS);
    }

    public void offerFailure() {
      submit(
          () -> {
            throw new IllegalStateException("a broken turn");
          });
    }

    public void fireTimer() {
      own.advance(TIMER_NANOS);
      runOwnThread();
    }

    /** The runner's thread was never started, so {@code close} does not wait for it. */
    public void close() {
      runner.close();
      closed = true;
      runOwnThread();
    }

    @Validate
    public void nothingIsLeftToALaterTimer() {
      runOwnThread();
      assertFalse(overlapped, "two threads were in a turn");
      assertEquals(closed, ended, "the own thread has ended");
      if (!closed) {
        assertEquals(0, tasksLeft.get(), "tasks that did not run");
        assertTrue(own.asleepUntilNanos <= wakeNanos, "the own thread wakes for the next timer");
      }
    }

    private void submit(Runnable task) {
      tasksLeft.incrementAndGet();
      mailbox.offerTask(task);
    }

    private void runOwnThread() {
      while (!ended && own.isAwake()) {
        ended = !runner.turnOrSleep();
      }
    }

    @Override
    public void turn(long nowNanos) {
      if (inTurn.incrementAndGet() > 1) {
        overlapped = true;
      }
      for (Mailbox.Letter letter : mailbox.drain().toArray(new Mailbox.Letter[0])) {
        ((Mailbox.Letter.Task) letter).task().run();
        tasksLeft.decrementAndGet();
      }
      wakeNanos = nowNanos + timerNanos;
      inTurn.decrementAndGet();
    }

    @Override
    public long nextWakeNanos() {
      return wakeNanos;
    }

    @Override
    public void onWork(Runnable wakeUp) {
      mailbox.onWork(wakeUp);
    }
  }

  /**
   * Records whether the runner's thread would be asleep. Lincheck lets a real {@code parkNanos}
   * return at once, which would hide a missing {@code unpark}.
   */
  private static final class OwnThread implements NodeRunner.Scheduler {
    private long nowNanos;
    private long asleepUntilNanos;
    private boolean parked;
    private boolean permit;

    void advance(long nanos) {
      nowNanos += nanos;
    }

    boolean isAwake() {
      if (parked && (permit || asleepUntilNanos <= nowNanos)) {
        parked = false;
        permit = false;
      }
      return !parked;
    }

    @Override
    public long nanoTime() {
      return nowNanos;
    }

    @Override
    public void start(Thread thread) {}

    @Override
    public void park(long nanos) {
      parked = true;
      asleepUntilNanos = nowNanos + nanos;
    }

    @Override
    public void unpark(Thread thread) {
      permit = true;
    }
  }
}
