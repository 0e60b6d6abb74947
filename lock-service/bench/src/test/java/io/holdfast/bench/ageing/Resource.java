package io.holdfast.bench.ageing;

import java.util.Collections;
import java.util.List;

/** What a peer must not use more of as it ages. */
enum Resource {
  HEAP_BYTES(4 << 20),
  THREADS(2),
  DESCRIPTORS(3),
  /** The log is deleted in whole segments of up to 20 MiB. */
  DISK_BYTES(24 << 20);

  private final long tolerance;

  Resource(long tolerance) {
    this.tolerance = tolerance;
  }

  /**
   * Whether the lowest of the later half of the samples is above the lowest of the earlier half.
   * Use rises and falls with every snapshot, but only a leak raises its floor.
   */
  boolean grows(List<Long> samples) {
    int half = samples.size() / 2;
    long early = Collections.min(samples.subList(0, half));
    long late = Collections.min(samples.subList(samples.size() - half, samples.size()));
    return late - early > tolerance;
  }
}
