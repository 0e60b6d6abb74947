package io.holdfast.cli.common;

import picocli.CommandLine.Option;

/** How a lock is held; exclusively by default. One of the options at most. */
public final class LockMode {
  @Option(names = "--shared", description = "Share the lock with other shared holders.")
  public boolean shared;

  @Option(
      names = "--semaphore",
      paramLabel = "LIMIT",
      description = "Acquire one permit of a semaphore that has LIMIT permits.")
  public int semaphoreLimit;

  public io.holdfast.api.LockMode chosen() {
    if (shared) {
      return io.holdfast.api.LockMode.SHARED;
    }
    return semaphoreLimit == 0
        ? io.holdfast.api.LockMode.EXCLUSIVE
        : io.holdfast.api.LockMode.SEMAPHORE;
  }
}
