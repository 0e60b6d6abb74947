package io.holdfast.cli.job;

import io.holdfast.client.JobRun;
import io.holdfast.client.LockInfo;
import io.holdfast.client.PeriodResult;
import io.holdfast.client.Reads;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Says why a command was skipped, with the owners that stood in its way. */
final class SkipReasons {
  private static final int HOLDERS_MAX = 3;
  private static final int READ_SECONDS = 3;

  private SkipReasons() {}

  static String ofLock(Reads reads, String lock) throws InterruptedException {
    List<LockInfo.Holder> holders = holdersOf(reads, lock);
    if (holders.isEmpty()) {
      return "the lock is in use, or kept after an earlier run";
    }
    int unnamed = holders.size() - HOLDERS_MAX;
    return holders.stream()
        .limit(HOLDERS_MAX)
        .map(it -> (it.kept() ? "kept for '" : "held by '") + it.owner() + "'")
        .collect(
            Collectors.joining(
                ", ", "the lock is ", unnamed > 0 ? " and " + unnamed + " more" : ""));
  }

  /** A skip stays a skip if its caller may not read the lock, or gets no answer. */
  private static List<LockInfo.Holder> holdersOf(Reads reads, String lock)
      throws InterruptedException {
    try {
      return reads.lockAsync(lock).get(READ_SECONDS, TimeUnit.SECONDS).holders();
    } catch (ExecutionException | TimeoutException unknown) {
      return List.of();
    }
  }

  static String ofPeriod(PeriodResult skip) {
    String owner = skip.run().map(JobRun::owner).orElse("");
    return skip + (owner.isEmpty() ? "" : "; that run's owner is '" + owner + "'");
  }
}
