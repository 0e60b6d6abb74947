package io.holdfast.chaos.run;

import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.workload.Environment;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The grants of the history, and those of new clients that ask for a new lock outside it. */
final class GrantProbe implements Recovery.Grants {
  private static final Duration WAIT = Duration.ofSeconds(5);

  /** A driver's call may never return. */
  private static final long ATTEMPT_MILLIS_MAX = 15_000;

  private static final long PAUSE_MILLIS = 2_000;

  private final Environment environment;
  private final Recorder recorder;
  private final Load load;
  private volatile long grantedMillis = -1;
  private volatile long nextMillis;

  /** For the workloads' loop. */
  private int attempts;

  GrantProbe(Environment environment, Recorder recorder, Load load) {
    this.environment = environment;
    this.recorder = recorder;
    this.load = load;
  }

  /** A run without locks may have a placeholder for a driver. */
  @Override
  public long lastMillis() {
    return recorder.usesLocks() ? Math.max(recorder.lastTrafficMillis(), grantedMillis) : -1;
  }

  @Override
  public void probe() {
    if (nowMillis() >= nextMillis) {
      nextMillis = nowMillis() + ATTEMPT_MILLIS_MAX;
      environment.after(0, this::ask);
    }
  }

  private void ask() {
    String name = Recovery.CHECK + "/" + ++attempts;
    int attempt = attempts;
    LockDriver driver =
        environment.newDriver(new ClientOptions(name, load.sessionTtl(), load.requestTimeout()));
    var unused =
        driver
            .acquire(LockRequest.exclusive(name, name, WAIT))
            .thenCompose(
                hold -> {
                  LockDriver.Hold granted = hold.orElseThrow();
                  grantedMillis = nowMillis();
                  return granted.release();
                })
            .whenComplete(
                (released, failure) -> {
                  if (attempt == attempts) {
                    nextMillis = nowMillis() + PAUSE_MILLIS;
                  }
                  var unusedClosing = driver.close();
                });
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(environment.nowNanos());
  }
}
