package io.holdfast.server.storage;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The damage that a storage has found and repaired since it was opened. Any thread. */
public final class StorageHealth {
  private final AtomicLong healings = new AtomicLong();
  private final AtomicLong repairs = new AtomicLong();
  private final AtomicLong scrubs = new AtomicLong();
  private final CompletableFuture<String> failedByDamage = new CompletableFuture<>();
  private final CompletableFuture<String> restartDue = new CompletableFuture<>();
  private final AtomicReference<@Nullable String> unrepaired = new AtomicReference<>();
  private final AtomicBoolean lacksFiles = new AtomicBoolean();
  private volatile boolean awaitsHealing;

  /** Whether the store was found damaged at startup and is not set aside yet. */
  public boolean awaitsHealing() {
    return awaitsHealing;
  }

  /** Whether any known damage remains. */
  public boolean isDamaged() {
    return awaitsHealing || lacksFiles.get() || unrepaired.get() != null || failedByDamage.isDone();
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

  /** Completes, with the finding, when the peer has stopped participating and has damaged data. */
  public CompletionStage<String> failedByDamage() {
    return failedByDamage;
  }

  /**
   * Completes, with the reason, when a read error or a failed healing keeps the peer from
   * participating. A restart may find the data intact, or complete the healing.
   */
  public CompletionStage<String> restartDue() {
    return restartDue;
  }

  void needsRestart(String reason) {
    restartDue.complete(reason);
  }

  /**
   * @return whether files are missing now, and none was before
   */
  boolean lacksFiles(boolean now) {
    return !lacksFiles.getAndSet(now) && now;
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

  void repairsEnded() {
    String damage = unrepaired.get();
    if (damage != null) {
      failed(damage);
    }
  }

  /**
   * @return false if earlier damage still awaits its repair
   */
  boolean found(String damage) {
    return unrepaired.compareAndSet(null, damage);
  }

  /**
   * @return whether earlier damage is gone now
   */
  boolean scrubbed(List<String> found) {
    String before = unrepaired.getAndSet(found.isEmpty() ? null : found.get(0));
    boolean repaired = before != null && found.isEmpty();
    if (repaired) {
      repairs.incrementAndGet();
    }
    scrubs.incrementAndGet();
    return repaired;
  }
}
