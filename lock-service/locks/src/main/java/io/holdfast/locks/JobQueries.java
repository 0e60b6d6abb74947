package io.holdfast.locks;

import io.holdfast.locks.command.LockName;
import io.holdfast.locks.view.JobView;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Reads the locks that have a record of periods. */
public final class JobQueries {
  private final ApplyStep step;

  JobQueries(ApplyStep step) {
    this.step = step;
  }

  /**
   * Locks with a record of periods in the order of names, and one more than {@code max} if there
   * are more.
   *
   * @param prefix as in {@link LockQueries#list}, like the parameters that follow
   */
  public List<JobView> list(String prefix, String after, int max) {
    LockRanking.requireMax(max);
    return new LockRanking(step.state()).jobs(prefix, after, max);
  }

  /** The jobs one by one, in the order of names; valid until the next command. */
  public Iterator<JobHandle> handles(String prefix, String after) {
    return new LockRanking(step.state()).jobHandles(prefix, after).iterator();
  }

  /** The lock, if it has a record of periods. */
  public Optional<JobView> find(LockName name) {
    return Optional.ofNullable(step.state().locks.get(name))
        .filter(lock -> lock.job != null)
        .map(lock -> new JobHandle(lock).view(true));
  }

  /** How full these records make the space beside a reserve. From 100, new jobs are refused. */
  public long capacityPercent(int reservePercent) {
    return JobCapacity.percentUsed(step.state(), reservePercent);
  }

  /** The number of locks with a record of periods. */
  public int count() {
    return step.state().jobs.size();
  }

  /** How many of them are overdue at this time, counted up to 20,000. */
  public int overdue(long wallMillis) {
    return step.state().jobs.overdueAt(wallMillis);
  }
}
