package io.holdfast.client;

import io.holdfast.api.Limits;
import io.holdfast.api.Names;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Questions about locks, sessions and the cluster. Answers are linearizable. With {@link #stale()}
 * they come from the connected peer, which may be behind. Safe for use by many threads.
 */
public final class Reads {
  private final Calls calls;
  private final boolean stale;

  Reads(Calls calls, boolean stale) {
    this.calls = calls;
    this.stale = stale;
  }

  /**
   * The same questions, answered by the connected peer from its own state: faster, but perhaps old.
   */
  public Reads stale() {
    return new Reads(calls, true);
  }

  /** Whether the token is that of a current holder of the lock. */
  public boolean check(String lock, long token) throws InterruptedException {
    return ask(checkRequest(lock, token), Reply.Checked.class).current();
  }

  /** As {@link #check}, without waiting. */
  public CompletableFuture<Boolean> checkAsync(String lock, long token) {
    return askAsync(checkRequest(lock, token), Reply.Checked.class, Reply.Checked::current);
  }

  private Request checkRequest(String lock, long token) {
    if (token < 1) {
      throw new IllegalArgumentException("token must be at least 1; it is " + token);
    }
    return new Request.Check(DistributedLock.requireName(lock), token, stale);
  }

  /** Who holds a lock and since when, who waits, and its value. */
  public LockInfo lock(String name) throws InterruptedException {
    return LockInfo.of(ask(lockRequest(name), Reply.LockState.class));
  }

  /** As {@link #lock(String)}, without waiting. */
  public CompletableFuture<LockInfo> lockAsync(String name) {
    return askAsync(lockRequest(name), Reply.LockState.class, LockInfo::of);
  }

  private Request lockRequest(String name) {
    return new Request.GetLock(DistributedLock.requireName(name), stale);
  }

  /** The first page of the locks whose names begin with a prefix; empty for all. */
  public Page<LockSummary> locks(String prefix) throws InterruptedException {
    return locks(prefix, "", Limits.PAGE_ROWS_DEFAULT);
  }

  /**
   * A page of the locks whose names begin with a prefix, in the order of names.
   *
   * @param after the page begins behind this name; empty for the first
   * @param max most rows, 1 to 1,000
   */
  public Page<LockSummary> locks(String prefix, String after, int max) throws InterruptedException {
    requireMax(max);
    requirePrefix(prefix);
    Reply.LockPage page =
        ask(new Request.ListLocks(prefix, after, max, stale), Reply.LockPage.class);
    return new Page<>(page.locks().stream().map(LockSummary::of).toList(), page.more());
  }

  /** The record of a job's periods; empty if its lock has granted none. */
  public Optional<JobInfo> job(String name) throws InterruptedException {
    return jobs(DistributedLock.requireName(name), "", 1).rows().stream()
        .filter(job -> job.name().equals(name))
        .findFirst();
  }

  /**
   * A page of the jobs whose names begin with a prefix, in the order of names.
   *
   * @param after the page begins behind this name; empty for the first
   * @param max most rows, 1 to 1,000
   */
  public Page<JobInfo> jobs(String prefix, String after, int max) throws InterruptedException {
    requireMax(max);
    requirePrefix(prefix);
    Request request = new Request.ListJobs(prefix, after, max, stale);
    Reply.JobPage page =
        (Reply.JobPage) calls.<Reply>await(completion -> calls.core().call(request, completion));
    return new Page<>(page.jobs().stream().map(JobInfo::of).toList(), page.more());
  }

  /**
   * A page of the sessions, in the order of ids.
   *
   * @param after the page begins behind this id; 0 for the first
   * @param max most rows, 1 to 1,000
   */
  public Page<SessionInfo> sessions(long after, int max) throws InterruptedException {
    requireMax(max);
    Reply.SessionPage page =
        ask(new Request.ListSessions(after, max, stale), Reply.SessionPage.class);
    return new Page<>(page.sessions().stream().map(SessionInfo::of).toList(), page.more());
  }

  /** The cluster as the connected peer sees it. */
  public ClusterInfo cluster() throws InterruptedException {
    return ClusterInfo.of(ask(new Request.Cluster(), Reply.ClusterState.class));
  }

  static void requirePrefix(String prefix) {
    @Nullable String problem = Names.prefixProblem(prefix);
    if (problem != null) {
      throw new IllegalArgumentException("prefix " + problem + "; it is '" + prefix + "'");
    }
  }

  private static void requireMax(int max) {
    if (max < 1 || max > Limits.PAGE_ROWS_MAX) {
      throw new IllegalArgumentException(
          "max must be from 1 to " + Limits.PAGE_ROWS_MAX + "; it is " + max);
    }
  }

  private <T extends Reply> T ask(Request request, Class<T> type) throws InterruptedException {
    return type.cast(calls.<Reply>await(completion -> calls.core().call(request, completion)));
  }

  private <T extends Reply, R> CompletableFuture<R> askAsync(
      Request request, Class<T> type, Function<T, R> view) {
    return calls.<Reply, R>async(
        completion -> calls.core().call(request, completion),
        reply -> view.apply(type.cast(reply)));
  }
}
