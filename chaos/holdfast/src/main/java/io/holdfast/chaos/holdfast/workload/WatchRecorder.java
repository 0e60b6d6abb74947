package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.LockChange;
import io.holdfast.client.Watch;
import io.holdfast.client.WatchListener;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Records the events of the locks of a {@link WatchWorkload}. With several clients, it keeps moving
 * its watch to the next one, so that watches also resume at peers that lag. Used inside tasks only.
 */
final class WatchRecorder {
  private static final long STAY_NANOS = 200_000_000;

  private final WorkloadContext context;
  private final Loops loops;
  private final List<TestClient> clients;
  private final long process;
  private final String key;
  private Watch watch;
  private int moves;
  private long movedNanos;
  private long lastIndex;

  WatchRecorder(WorkloadContext context, Loops loops, int number, int clients) {
    this.context = context;
    this.loops = loops;
    this.clients =
        IntStream.range(0, clients)
            .mapToObj(it -> HoldfastEnvironment.newClient(context, "watcher-" + number + "-" + it))
            .toList();
    this.process = context.recorder().newProcess();
    this.key = context.prefix() + "seen-" + number;
    this.watch = watchFrom(0);
  }

  CompletableFuture<Void> close() {
    watch.close();
    return CompletableFuture.allOf(
        clients.stream().map(TestClient::close).toArray(CompletableFuture[]::new));
  }

  private Watch watchFrom(long index) {
    TestClient client = clients.get(moves % clients.size());
    return client.api().watch(context.prefix() + "lock-", index, new Stay(moves, index));
  }

  /** An index may have several events, so it moves only before the first one. */
  private void moveOrRecord(LockChange change) {
    long nowNanos = context.environment().nowNanos();
    boolean mayMove = clients.size() > 1 && lastIndex > 0 && change.index() > lastIndex;
    lastIndex = Math.max(lastIndex, change.index());
    if (mayMove && nowNanos - movedNanos > STAY_NANOS && !loops.isDraining()) {
      watch.close();
      moves++;
      movedNanos = nowNanos;
      watch = watchFrom(change.index());
      return;
    }
    Map<String, Object> told = new TreeMap<>();
    told.put("at", change.index());
    told.put("change", change.type().name().toLowerCase(Locale.ROOT));
    told.put("lock", change.lock());
    told.put("granted", change.token());
    context.recorder().invoke(process, "event", key, null).ok(told);
  }

  /** The listener of one watch. Its events may still arrive after the move. */
  private final class Stay implements WatchListener {
    private final int number;
    private final long fromIndex;
    private boolean isReset;

    Stay(int number, long fromIndex) {
      this.number = number;
      this.fromIndex = fromIndex;
    }

    @Override
    public void changed(LockChange change) {
      // A client that meets a restored cluster starts anew, wherever its peer is.
      if (number == moves && !(isReset && change.index() < fromIndex)) {
        moveOrRecord(change);
      }
    }

    @Override
    public void reset(long index) {
      isReset = true;
      if (number == moves) {
        context.recorder().invoke(process, "reset", key, null).ok(index);
      }
    }

    @Override
    public void refused(HoldfastException why) {
      loops.problem("a watch was refused: " + why.getMessage());
    }
  }
}
