package io.holdfast.client;

import static io.holdfast.client.Script.SESSION;
import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jetbrains.lincheck.datastructures.verifier.EpsilonVerifier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Leases of a cached lock under Lincheck, which may switch threads at every shared access. Each
 * thread makes one call and keeps what it gets, so that a single switch shows a fault. The client's
 * clock stands still, so no timer makes up for a lost wake-up.
 */
@Tag("nightly")
@Timeout(value = 30, unit = TimeUnit.MINUTES) // Lincheck spins, which is slow on a busy machine.
class CachedLeaseInterleavingsTest {
  private static final int INTERLEAVINGS = Integer.getInteger("holdfast.interleavings", 1_000);

  @Test
  void ofTwoAcquiresOneGetsTheLeaseAndTheOtherFollows() {
    explore(TwoAcquires.class);
  }

  @Test
  void aReleaseWakesAnAcquireWheneverThatArrives() {
    explore(ReleaseAndAcquire.class);
  }

  @Test
  void aRecalledHoldIsReleasedOnceAndNotDuringALease() {
    explore(RecallAndAcquire.class);
  }

  /** Runs the two operations of a class on a thread each, on a new instance per interleaving. */
  private static void explore(Class<? extends Race> race) {
    new ModelCheckingOptions()
        .iterations(1)
        .threads(2)
        .actorsBefore(0)
        .actorsPerThread(1)
        .actorsAfter(0)
        .invocationsPerIteration(INTERLEAVINGS)
        .minimizeFailedScenario(false)
        .verifier(EpsilonVerifier.class)
        .addGuarantee(
            forClasses(Script.Line.class.getCanonicalName()).methods("all", "send").ignore())
        .check(race);
  }

  /** A real client that has a lock in its cache, and a thread that acquires it. */
  public abstract static class Race {
    private final Script script = new Script();
    final DistributedLock lock = script.client("a:1").lock("x").cached();
    final Script.Line peer;
    CompletableFuture<Lease> acquired;

    Race() {
      CompletableFuture<Lease> first = lock.acquireAsync();
      peer = script.line();
      peer.answer(
          Request.Acquire.class, new Reply.Granted("x", 4, SESSION, 100, false, null, true, null));
      first.join().close();
    }

    @Operation(runOnce = true)
    public void acquire() {
      acquired = lock.acquireAsync();
    }

    int sent(Class<? extends Request> kind) {
      return peer.all(kind).size();
    }

    void assertServedFromTheCache(CompletableFuture<Lease> waiter) {
      assertTrue(waiter.isDone(), "the waiter was woken");
      assertTrue(waiter.join().isValid(), "its lease is valid");
      assertEquals(1, sent(Request.Acquire.class), "acquires at the service");
    }
  }

  public static final class TwoAcquires extends Race {
    private CompletableFuture<Lease> rival;

    @Operation(runOnce = true)
    public void acquireToo() {
      rival = lock.acquireAsync();
    }

    @Validate
    public void theyTakeTurns() {
      boolean won = acquired.isDone();
      assertNotEquals(won, rival.isDone(), "exactly one has a lease");
      (won ? acquired : rival).join().close();
      assertServedFromTheCache(won ? rival : acquired);
    }
  }

  public static final class ReleaseAndAcquire extends Race {
    private final Lease held = lock.acquireAsync().join();

    @Operation(runOnce = true)
    public void release() {
      held.close();
    }

    @Validate
    public void theWaiterHasTheLease() {
      assertServedFromTheCache(acquired);
    }
  }

  public static final class RecallAndAcquire extends Race {
    @Operation(runOnce = true)
    public void recall() {
      peer.tell(new Event.Recall(SESSION, "x", 4));
    }

    @Validate
    public void theHoldOutlastsItsLease() {
      if (acquired.isDone()) {
        assertEquals(0, sent(Request.Release.class), "releases during the lease");
        CompletableFuture<Void> unused = acquired.join().releaseAsync();
      } else {
        peer.answer(Request.Release.class, new Reply.Released("x"));
        assertEquals(2, sent(Request.Acquire.class), "acquires at the service");
      }
      assertEquals(1, sent(Request.Release.class), "releases at the service");
    }
  }
}
