package io.holdfast.server.storage;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** The damage that a storage has found and repaired since it was opened. Any thread. */
public final class StorageHealth {
  private final AtomicLong healings = new AtomicLong();
  private final AtomicLong repairs = new AtomicLong();
  private final AtomicLong scrubs = new AtomicLong();
  private final CompletableFuture<String> failedByDamage = new CompletableFuture<>();
  private volatile boolean awaitsHealing;
  private volatile boolean awaitsRepair;

  /** Whether the store was found damaged at startup and is not set aside yet. */
  public boolean awaitsHealing() {
    return awaitsHealing;
  }

  /** Whether any known damage remains. */
  public boolean isDamaged() {
    return awaitsHealing || awaitsRepair || failedByDamage.isDone();
  }

  /** Stores that were set aside. */
  public long healings() {
    return healings.get();
  }

  /** How often damaged files were replaced from memory. */
  public long repairs() {
    return repairs.get();
  }

  /** Completed passes over the files. */
  public long scrubs() {
    return scrubs.get();
  }

  /** Completes, with the finding, when the storage fails because data that it needs is damaged. */
  public CompletionStage<String> failedByDamage() {
    return failedByDamage;
  }

  void quarantined() {
    awaitsHealing = true;
  }

  void healed() {
    healings.incrementAndGet();
    awaitsHealing = false;
  }

  void failed(String damage) {
    failedByDamage.complete(damage);
  }

  /**
   * @return whether earlier damage is gone now
   */
  boolean scrubbed(boolean foundDamage) {
    boolean repaired = awaitsRepair && !foundDamage;
    awaitsRepair = foundDamage;
    if (repaired) {
      repairs.incrementAndGet();
    }
    scrubs.incrementAndGet();
    return repaired;
  }
}
