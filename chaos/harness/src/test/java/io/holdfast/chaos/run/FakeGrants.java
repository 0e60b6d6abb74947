package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import java.util.function.LongSupplier;

/** A service that grants locks at the times that a test sets, and to each probe while it serves. */
final class FakeGrants implements Recovery.Grants {
  private final LongSupplier nowMillis;
  volatile long lastMillis = -1;
  volatile boolean serves = true;

  FakeGrants(LongSupplier nowMillis) {
    this.nowMillis = nowMillis;
  }

  @Override
  public long lastMillis() {
    return lastMillis;
  }

  @Override
  public void probe() {
    if (serves) {
      lastMillis = nowMillis.getAsLong();
    }
  }

  /** With a limit of 120 s, for a service that never ends by design. */
  Recovery recovery(ClusterUnderTest cluster) {
    Progress silent = Progress.to(line -> {});
    return new Recovery(
        cluster,
        this,
        new ServerExits(faults -> false, nowMillis, silent),
        nowMillis,
        () -> 120_000,
        silent);
  }
}
