package example;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockInfo;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.UnavailableException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** One instance's share of a number of shards. All instances name the same group and number. */
public final class Shards {
  /** Runs on a thread of its own until it is interrupted. Fence its writes with the token. */
  public interface Work {
    void serve(int shard, long token) throws InterruptedException;
  }

  private final HoldfastClient holdfast;
  private final String group;
  private final int count;
  private final Work work;

  /** Each thread holds the lock of its shard. */
  private final TreeMap<Integer, Thread> running = new TreeMap<>();

  public Shards(HoldfastClient holdfast, String group, int count, Work work) {
    this.holdfast = holdfast;
    this.group = group;
    this.count = count;
    this.work = work;
  }

  /** Serves shards until this thread is interrupted, and then waits for their work to stop. */
  public void run() throws InterruptedException {
    try {
      while (true) {
        try (Lease member = holdfast.lock(group + "/members").shared().acquire()) {
          while (member.isValid()) {
            balance(member);
            Thread.sleep(1000);
          }
        } catch (UnavailableException | OutcomeUnknownException | LeaseLostException e) {
          System.err.println("joining again: " + e);
        }
      }
    } finally {
      keep(0);
    }
  }

  /** Gives up only the excess and takes only free shards, so a join moves one share. */
  private void balance(Lease member) throws InterruptedException {
    running.values().removeIf(thread -> !thread.isAlive());
    try {
      int share = shareOf(member);
      keep(share);
      for (int shard = 0; shard < count && running.size() < share; shard++) {
        if (!running.containsKey(shard)) {
          tryToServe(shard);
        }
      }
    } catch (UnavailableException | OutcomeUnknownException e) {
      System.err.println("the shards stay as they are: " + e);
    }
  }

  /** The older members get the remainder. */
  private int shareOf(Lease member) throws InterruptedException {
    List<LockInfo.Holder> members = holdfast.reads().lock(member.lock()).holders();
    long rank = members.stream().filter(it -> it.token() < member.token()).count();
    int size = Math.max(1, members.size());
    return count / size + (rank < count % size ? 1 : 0);
  }

  private void keep(int share) throws InterruptedException {
    List<Thread> excess = running.values().stream().skip(share).toList();
    excess.forEach(Thread::interrupt);
    for (Thread thread : excess) {
      thread.join();
    }
    running.values().removeAll(excess);
  }

  private void tryToServe(int shard) throws InterruptedException {
    Optional<Lease> lease = holdfast.lock(group + "/" + shard).forAnotherThread().tryAcquire();
    if (lease.isPresent()) {
      Thread thread = new Thread(() -> serve(shard, lease.get()), group + "/" + shard);
      running.put(shard, thread);
      thread.start();
    }
  }

  private void serve(int shard, Lease granted) {
    Thread self = Thread.currentThread();
    try (Lease lease = granted.onLost(reason -> self.interrupt())) {
      work.serve(shard, lease.token());
    } catch (InterruptedException stopped) {
      // Another instance takes over.
    }
  }
}
