package io.holdfast.service.call;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Knows the connected clients, and those with messages to flush.
 *
 * <p>The notices that a client came, left or is ready again are never refused, even if the loop's
 * mailbox is full: a missed departure would leave its watches and attachments behind for ever.
 * These notices are few: each client comes once and leaves once.
 *
 * <p>Notices and requests reach the loop on two ways, and their order matters. So a turn takes
 * arrivals before the requests, and departures after them. A departure never overtakes a request of
 * the same client, which would otherwise stay behind without an owner.
 */
public final class Connections {
  private final Queue<ClientChannel> came = new ConcurrentLinkedQueue<>();
  private final Queue<ClientChannel> went = new ConcurrentLinkedQueue<>();
  private final Queue<ClientChannel> readyAgain = new ConcurrentLinkedQueue<>();
  private final List<ClientChannel> going = new ArrayList<>();
  private final Set<ClientChannel> toFlush = new LinkedHashSet<>();

  /** The open streams, numbered in the order of their arrival. */
  private final Map<ClientChannel, Long> channels = new LinkedHashMap<>();

  private long arrivals;

  /** Any thread. */
  public void noteOpened(ClientChannel channel) {
    came.add(channel);
  }

  /** Any thread. */
  public void noteClosed(ClientChannel channel) {
    went.add(channel);
  }

  /** Any thread. */
  public void noteResumed(ClientChannel channel) {
    readyAgain.add(channel);
  }

  /** Whether there are notices that no turn has taken yet. Any thread. */
  public boolean hasNotices() {
    return !came.isEmpty() || !went.isEmpty() || !readyAgain.isEmpty();
  }

  /**
   * Before the requests of a turn are taken.
   *
   * @param hearsAnew whether this turn begins to take everything that has arrived, or goes on with
   *     what an earlier one began with
   */
  public void beginTurn(boolean hearsAnew) {
    if (!hasNotices()) {
      return;
    }
    // Departures first: if a client has left, its arrival was noted before.
    if (hearsAnew) {
      drain(went, going::add);
    }
    drain(came, channel -> channels.putIfAbsent(channel, ++arrivals));
    drain(readyAgain, toFlush::add);
  }

  /**
   * After everything was taken that had arrived when departures were taken up last.
   *
   * @param forget drops everything kept for a client
   */
  public void endRequests(Consumer<ClientChannel> forget) {
    for (ClientChannel gone : going) {
      channels.remove(gone);
      forget.accept(gone);
      toFlush.remove(gone);
    }
    going.clear();
  }

  private static void drain(Queue<ClientChannel> from, Consumer<ClientChannel> to) {
    ClientChannel next = from.poll();
    while (next != null) {
      to.accept(next);
      next = from.poll();
    }
  }

  /** The clients of streams; requests over HTTP come and go unannounced. */
  public Set<ClientChannel> channels() {
    return channels.keySet();
  }

  /** Whether both are open streams, and the first was opened after the second. */
  public boolean isNewer(ClientChannel one, ClientChannel other) {
    return channels.getOrDefault(one, 0L) > channels.getOrDefault(other, Long.MAX_VALUE);
  }

  public void toFlush(ClientChannel channel) {
    toFlush.add(channel);
  }

  public void flush() {
    if (!toFlush.isEmpty()) {
      List<ClientChannel> touched = List.copyOf(toFlush);
      toFlush.clear();
      touched.forEach(ClientChannel::flush);
    }
  }
}
