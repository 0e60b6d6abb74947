package io.holdfast.client.internal.cache;

import io.holdfast.api.Limits;
import io.holdfast.client.internal.acquiring.Acquisition;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.HoldTerms;
import io.holdfast.client.internal.session.Holding;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A cached lock in this client: the hold that may be reused, and the acquires that wait for it, in
 * the order of their arrival.
 *
 * <p>The first waiter that the hold cannot serve asks the service. The others wait here, so that
 * the threads of one client do not recall their own hold. After {@link #LOCAL_WAIT_NANOS} they ask
 * too: only the service can find a deadlock, and show them to operators.
 *
 * <p>This object's monitor guards {@link #hold}, the counts of waiters and the state of the holds.
 * Nothing is called under it that blocks or runs a listener. All else belongs to the core.
 */
final class CachedLock {
  /** How long an acquire waits inside the client before it joins the service's queue. */
  static final long LOCAL_WAIT_NANOS = 1_000_000_000L;

  private final LockCache cache;
  private final ClientRuntime runtime;
  private final LockCache.Key key;
  private final Set<Waiter> queue = new LinkedHashSet<>();
  private @Nullable CachedHold hold;

  /** Acquires in the queue, and those on their way from an application thread to the core. */
  private int waiting;

  /** How many of them are exclusive. Shared ones lose nothing if another shared one goes first. */
  private int writers;

  private boolean serving;

  CachedLock(LockCache cache, ClientRuntime runtime, LockCache.Key key) {
    this.cache = cache;
    this.runtime = runtime;
    this.key = key;
  }

  LockCache cache() {
    return cache;
  }

  /**
   * Begins a lease without a message. Any thread.
   *
   * @return null if it cannot; no later acquire then overtakes this one, and {@link #arrived} is
   *     due
   */
  synchronized @Nullable LocalLease beginOrAnnounce(HoldTerms terms, @Nullable String user) {
    boolean first = waiting == 0 || (writers == 0 && !isExclusive(terms));
    if (first && hold != null && hold.admits(terms)) {
      return hold.begin(user);
    }
    count(terms, 1);
    return null;
  }

  /** An announced acquire has reached the core. */
  void arrived(HoldTerms terms) {
    count(terms, -1);
  }

  private synchronized void count(HoldTerms terms, int more) {
    waiting += more;
    writers += isExclusive(terms) ? more : 0;
  }

  private static boolean isExclusive(HoldTerms terms) {
    return terms.mode().lockMode().isAlone();
  }

  /** Under the monitor. */
  boolean hasQueue() {
    return waiting > 0;
  }

  /**
   * Queues an acquire.
   *
   * @return withdraws it
   */
  Runnable acquire(
      Wish wish, @Nullable String thread, Completion<List<? extends Holding>> completion) {
    Waiter waiter = new Waiter(wish, thread, completion);
    count(wish.terms(), 1);
    queue.add(waiter);
    serve();
    waiter.watch();
    return waiter::withdraw;
  }

  /** Any thread. */
  void serveSoon() {
    runtime.execute(this::serve);
  }

  void retired(CachedHold retired) {
    synchronized (this) {
      hold = hold == retired ? null : hold;
    }
    serve();
  }

  /** Serves the queue from its head, as far as that is possible now. */
  void serve() {
    if (serving) {
      return; // The running call looks at the head again after each step.
    }
    serving = true;
    boolean moved = true;
    while (moved && !queue.isEmpty()) {
      moved = serve(queue.iterator().next());
    }
    serving = false;
    if (queue.isEmpty() && hold == null) {
      cache.forget(key, this);
    }
  }

  private boolean serve(Waiter head) {
    if (head.asking) {
      return false;
    }
    HoldTerms terms = head.wish.terms();
    LocalLease lease = null;
    synchronized (this) {
      if (hold != null && hold.admits(terms)) {
        lease = hold.begin(terms.user(head.thread));
      } else if (hold != null && hold.servesNext(terms)) {
        return false;
      }
    }
    if (lease == null) {
      head.ask();
    } else {
      head.finish(List.of(lease));
    }
    return true;
  }

  private void retireHold() {
    if (hold != null) {
      hold.retire();
    }
  }

  /** The client cannot go on. Acquires that asked the service end with their session. */
  void abandon(CallFailure failure) {
    for (Waiter waiter : List.copyOf(queue)) {
      if (!waiter.asking) {
        waiter.completion.failed(failure);
        waiter.leave();
      }
    }
  }

  /** An acquire that found no hold to use at once. */
  private final class Waiter implements Completion<List<LeaseCore>> {
    private final Wish wish;
    private final @Nullable String thread;
    private final Completion<List<? extends Holding>> completion;
    private final long startedNanos = runtime.nanoTime();
    private boolean asking;
    private @Nullable Acquisition acquisition;
    private @Nullable Cancellable timer;

    Waiter(Wish wish, @Nullable String thread, Completion<List<? extends Holding>> completion) {
      this.wish = wish;
      this.thread = thread;
      this.completion = completion;
    }

    private boolean waitsLocally() {
      return !asking && queue.contains(this);
    }

    /** Bounds the time that it waits inside the client. */
    void watch() {
      if (!waitsLocally()) {
        return;
      }
      long waitMillis = wish.waitMillis();
      if (waitMillis == 0) {
        timeIsOver();
      } else if (waitMillis != Limits.WAIT_FOR_EVER && waitMillis * 1_000_000 <= LOCAL_WAIT_NANOS) {
        timer = runtime.schedule(waitMillis * 1_000_000, this::timeIsOver);
      } else {
        timer = runtime.schedule(LOCAL_WAIT_NANOS, this::askInOrder);
      }
    }

    /** Only a local lease in the way justifies a refusal that the service has not given. */
    private void timeIsOver() {
      boolean busy;
      synchronized (CachedLock.this) {
        busy = hold != null && hold.excludes(wish.terms());
      }
      if (busy) {
        finish(List.of());
      }
      serve();
      askInOrder();
    }

    /** Asks the service, after all that came before it. */
    private void askInOrder() {
      if (!waitsLocally()) {
        return;
      }
      for (Waiter waiter : List.copyOf(queue)) {
        waiter.ask();
        if (waiter == this) {
          break;
        }
      }
    }

    void ask() {
      if (!waitsLocally()) {
        return;
      }
      asking = true;
      stopTimer();
      retireHold(); // The request would recall it anyway.
      long waitMillis = wish.waitMillis();
      long spentMillis = (runtime.nanoTime() - startedNanos) / 1_000_000;
      long leftMillis = waitMillis <= 0 ? waitMillis : Math.max(1, waitMillis - spentMillis);
      Wish rest = new Wish(wish.locks(), false, wish.terms(), leftMillis, wish.traceparent());
      acquisition = cache.ask(key, rest, thread, this);
    }

    @Override
    public void succeeded(List<LeaseCore> granted) {
      if (granted.isEmpty()) {
        finish(List.of());
      } else {
        take(granted.get(0));
      }
      serve();
    }

    /**
     * The request gets its lease even of a hold that is not to be kept, as a plain acquire does.
     */
    private void take(LeaseCore core) {
      retireHold();
      CachedHold granted = new CachedHold(CachedLock.this, core, wish.terms());
      LocalLease lease;
      synchronized (CachedLock.this) {
        lease = granted.begin(wish.terms().user(thread));
        hold = granted;
      }
      granted.watch();
      finish(List.of(lease));
      if (!core.isCached() && !core.mode().isAlone()) {
        askForReaders();
      }
    }

    /** Readers that cannot share one hold must not take turns. */
    private void askForReaders() {
      for (Waiter waiter : List.copyOf(queue)) {
        if (isExclusive(waiter.wish.terms())) {
          break;
        }
        waiter.ask();
      }
    }

    @Override
    public void failed(CallFailure failure) {
      leave();
      completion.failed(failure);
      serve();
    }

    void finish(List<LocalLease> leases) {
      leave();
      completion.succeeded(leases);
    }

    void withdraw() {
      if (leave()) {
        if (acquisition != null) {
          acquisition.withdraw();
        }
        serve();
      }
    }

    private boolean leave() {
      if (!queue.remove(this)) {
        return false;
      }
      stopTimer();
      count(wish.terms(), -1);
      return true;
    }

    private void stopTimer() {
      if (timer != null) {
        timer.cancel();
        timer = null;
      }
    }
  }
}
