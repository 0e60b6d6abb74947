package io.holdfast.client.internal.work;

import java.util.Arrays;

/** Keeps a shutdown from waiting for the work that has started it. */
public final class WorkThreads {
  private WorkThreads() {}

  /** False for the calling thread, and for one that is in {@link System#exit}. */
  public static boolean canBeAwaited(Thread thread) {
    return !thread.equals(Thread.currentThread())
        && Arrays.stream(thread.getStackTrace())
            .noneMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
  }
}
