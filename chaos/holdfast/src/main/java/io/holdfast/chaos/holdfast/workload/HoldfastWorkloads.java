package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.Workloads;
import java.util.List;

/** The workloads for Holdfast: the common ones, and those that need its own clients. */
public final class HoldfastWorkloads {
  private static final Workloads COMMON = Workloads.with(List.of());

  /** All of them. The order is part of what a seed determines. */
  public static final Workloads ALL =
      Workloads.with(
          List.of(
              common("fenced-lock"),
              new HttpWorkload(),
              common("leases"),
              common("lock-reads"),
              common("shared-exclusive"),
              common("semaphore"),
              new ElectionWorkload(),
              new WatchWorkload(),
              common("fifo"),
              common("session-expiry"),
              common("availability"),
              new ApplicationWorkload(),
              new ForcedReleaseWorkload(),
              new CachedWorkload(),
              new PeriodWorkload()));

  private HoldfastWorkloads() {}

  private static Workload common(String name) {
    return COMMON.named(name).orElseThrow();
  }
}
