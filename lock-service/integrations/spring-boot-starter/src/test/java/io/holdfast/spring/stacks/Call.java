package io.holdfast.spring.stacks;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.Lease;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** One drawn call: who makes it, and what the method's body does. Public for SpEL. */
public final class Call {
  enum Method {
    WAITING,
    SKIPPING,
    KEPT_AFTER_SUCCESS,
    RETRYABLE
  }

  enum Caller {
    WAITS,
    /** Calls again after an exception, as a message container does. */
    RETRIES,
    CANCELS,
    IS_DENIED
  }

  /** Where the work of a future or a publisher runs. */
  enum Style {
    IN_THE_METHOD,
    IN_THE_RESULT,
    ON_ANOTHER_THREAD
  }

  /**
   * @param failures how many of the first runs throw
   * @param slowRuns how many of the first runs outlast the time limits
   */
  record Script(
      int instance, Method method, Caller caller, Style style, int failures, int slowRuns) {
    /** A dropped retry shows only where a call is alone, fails and may be skipped. */
    static List<Script> loneRetry(Random random) {
      Style style = Stack.pick(random, List.of(Style.values()));
      return List.of(new Script(0, Method.SKIPPING, Caller.RETRIES, style, 5, 0));
    }

    static List<Script> drawConcurrent(Random random) {
      return Stream.generate(() -> draw(random)).limit(random.nextInt(1, 4)).toList();
    }

    private static Script draw(Random random) {
      return new Script(
          random.nextInt(2),
          Stack.pick(random, List.of(Method.values())),
          Stack.pick(
              random,
              List.of(
                  Caller.WAITS,
                  Caller.WAITS,
                  Caller.RETRIES,
                  Caller.RETRIES,
                  Caller.CANCELS,
                  Caller.CANCELS,
                  Caller.IS_DENIED)),
          Stack.pick(random, List.of(Style.values())),
          Stack.pick(random, List.of(0, 0, 1, 3)),
          random.nextInt(3));
    }
  }

  private final Round round;
  private final Script script;
  private final AtomicInteger runs = new AtomicInteger();
  private volatile boolean succeeded;

  Call(Round round, Script script) {
    this.round = round;
    this.script = script;
  }

  public String lock() {
    return round.lock();
  }

  public boolean isAllowed() {
    return script.caller != Caller.IS_DENIED;
  }

  Script script() {
    return script;
  }

  Style style() {
    return script.style;
  }

  boolean hasSucceeded() {
    return succeeded;
  }

  /** The method was called, whatever it returns. */
  void begin() {
    requireLease("the method");
  }

  void requireLease(String who) {
    if (CurrentLease.of(lock()).filter(Lease::isValid).isEmpty()) {
      round.violation("no lease: " + who + " has no valid CurrentLease");
    }
  }

  /** Ignores interrupts, as a JDBC call does. */
  String work() {
    int run = runs.getAndIncrement();
    round.exclusively(
        () -> {
          long end =
              System.nanoTime() + (run < script.slowRuns ? 3 * Stack.TIME_LIMIT.toNanos() : 0);
          while (System.nanoTime() < end) {
            boolean unused = Thread.interrupted();
            LockSupport.parkNanos(1_000_000);
          }
        });
    if (run < script.failures) {
      throw new ArithmeticException("run " + run);
    }
    succeeded = true;
    return "done";
  }
}
