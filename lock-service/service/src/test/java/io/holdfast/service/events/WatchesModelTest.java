package io.holdfast.service.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Event;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.PeerId;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Random operations on watches and readers, against a list of all events that is filtered. */
class WatchesModelTest {
  private static final List<String> LOCKS =
      List.of("a", "a/a", "a/a/b", "a/b", "aa", "ab", "b", "b/a", "ö", "\uFFFD", "😀", "😁");
  private static final List<String> PREFIXES =
      List.of("", "a", "a/", "a/a", "a/a/", "a/aa", "a0", "ab", "b/", "c", "😀");

  @Test
  void watchesAndReadersGetExactlyTheEventsOfTheirLocks() {
    int sent = 0;
    int resets = 0;
    for (int seed = 0; seed < 150; seed++) {
      Trial trial = new Trial(seed);
      trial.run();
      sent += trial.sent;
      resets += trial.resets;
    }
    assertThat(sent).isGreaterThan(50_000);
    assertThat(resets).isGreaterThan(500);
  }

  /** The token tells the events of one entry apart. */
  private record Change(long index, String lock, long token) {
    static Change of(Event.LockChanged event) {
      return new Change(event.index(), event.lock(), event.token());
    }
  }

  private static final class Watcher {
    final Request.Watch ask;
    final Deque<Change> owed = new ArrayDeque<>();

    /** Whether it was resumed, and may not have found its first event yet. */
    boolean mayBeReset;

    boolean mustBeReset;
    long lastIndex;

    Watcher(Request.Watch ask) {
      this.ask = ask;
    }

    void offer(Change change) {
      boolean matches =
          ask.lock() != null
              ? change.lock().equals(ask.lock())
              : change.lock().startsWith(String.valueOf(ask.prefix()));
      if (matches && change.index() >= ask.from()) {
        owed.add(change);
      }
    }
  }

  private static final class Channel implements ClientChannel {
    final Map<Long, Watcher> watchers = new LinkedHashMap<>();
    boolean ready = true;

    @Override
    public void reply(long id, Reply reply) {}

    @Override
    public void event(Event event) {}

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void flush() {}
  }

  private static final class Trial {
    final String name;
    final Random random;
    final PeerContext context;
    final WatchWindow window;
    final Watches watches;
    final PastReads reads;
    final List<Change> log = new ArrayList<>();
    final List<Channel> channels = Stream.generate(Channel::new).limit(6).toList();
    int sent;
    int resets;

    Trial(int seed) {
      name = "seed " + seed;
      random = new Random(seed);
      int steps = pick(List.of(1, 30, 1_024));
      context =
          new PeerContext(
              new PeerId(1),
              PeerServiceSettings.DEFAULT,
              new LockStateMachine(),
              random,
              batch -> steps);
      window = new WatchWindow(pick(List.of(5, 50, 150, 1_000)), pick(List.of(400, 1_000_000)));
      watches = new Watches(context, window, this::push);
      reads = new PastReads(context, window, PastReadsTest::runAtOnce);
    }

    <T> T pick(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    Stream<Watcher> watchers() {
      return channels.stream().flatMap(channel -> channel.watchers.values().stream());
    }

    void run() {
      for (int i = 0; i < 600; i++) {
        Channel channel = pick(channels);
        switch (random.nextInt(20)) {
          case 0, 1 -> watch(channel);
          case 2 -> unwatch(channel);
          case 3 -> channel.ready = random.nextInt(3) > 0;
          case 4 -> read();
          case 5 -> disturb(channel);
          case 6, 7, 8, 9, 10, 11 -> endTurn();
          default -> applyEntry();
        }
      }
      channels.forEach(channel -> channel.ready = true);
      channels.forEach(channel -> endTurn());
      while (watches.untilNextWakeNanos() < Long.MAX_VALUE) {
        endTurn();
      }
      assertThat(watchers()).as(name).allMatch(it -> it.owed.isEmpty() && !it.mustBeReset);
      assertThat(watches.count()).as(name).isEqualTo(watchers().count());
    }

    void applyEntry() {
      long index = context.appliedIndex() + 1;
      context.setApplied(index);
      for (int i = random.nextInt(4); i > 0; i--) {
        Change change = new Change(index, pick(LOCKS), log.size() + 1);
        log.add(change);
        watchers().forEach(watcher -> watcher.offer(change));
        Holder holder =
            new Holder(
                7,
                "",
                new FencingToken(change.token()),
                AcquireMode.exclusive(),
                1,
                false,
                0,
                "",
                false,
                0,
                false);
        watches.event(
            new LockEvent.Freed(
                index,
                LockName.of(change.lock()),
                holder,
                LockEvent.FreeCause.RELEASED,
                LockEvent.Client.UNKNOWN),
            null);
      }
    }

    void watch(Channel channel) {
      long applied = context.appliedIndex();
      long from = random.nextBoolean() ? 0 : Math.max(1, applied + 5 - random.nextInt(60));
      Watcher watcher =
          new Watcher(
              random.nextBoolean()
                  ? new Request.Watch(pick(LOCKS), null, from)
                  : new Request.Watch(null, pick(PREFIXES), from));
      Reply.Watching reply =
          (Reply.Watching) watches.watch(channel, "c" + channels.indexOf(channel) % 5, watcher.ask);
      assertThat(reply.reread()).as(name).isEqualTo(from > 0 && from < window.firstIndex());
      log.stream().filter(change -> change.index() > reply.index()).forEach(watcher::offer);
      watcher.mayBeReset = from > 0;
      channel.watchers.put(reply.watch(), watcher);
    }

    void unwatch(Channel channel) {
      if (!channel.watchers.isEmpty() && random.nextBoolean()) {
        long id = pick(List.copyOf(channel.watchers.keySet()));
        channel.watchers.remove(id);
        watches.unwatch(channel, new Request.Unwatch(id));
      }
    }

    /** Rarely, a connection closes or a snapshot skips entries. */
    void disturb(Channel channel) {
      if (random.nextInt(5) == 0) {
        channel.watchers.clear();
        watches.closed(channel);
      } else if (random.nextInt(10) == 0) {
        long index = context.appliedIndex() + 2;
        context.setApplied(index);
        watches.restartAfter(index);
        watchers().forEach(watcher -> watcher.mustBeReset |= watcher.ask.from() <= index);
      }
    }

    void endTurn() {
      context.clock().setNow(context.nowNanos() + Watches.REST_NANOS);
      watches.endTurn();
      assertThat(watchers())
          .as("%s: an entry leaves in one turn", name)
          .noneMatch(it -> !it.owed.isEmpty() && it.owed.element().index() == it.lastIndex);
    }

    void push(ClientChannel to, Event event) {
      Channel channel = (Channel) to;
      assertThat(channel.ready).as(name).isTrue();
      if (event instanceof Event.WatchReset reset) {
        Watcher watcher = channel.watchers.get(reset.watch());
        boolean hasLost =
            !watcher.owed.isEmpty() && watcher.owed.element().index() < window.firstIndex();
        assertThat(hasLost || watcher.mustBeReset || watcher.mayBeReset).as(name).isTrue();
        assertThat(reset.index()).as(name).isEqualTo(context.appliedIndex());
        watcher.owed.clear();
        watcher.mustBeReset = false;
        watcher.mayBeReset = false;
        resets++;
      } else {
        Event.LockChanged change = (Event.LockChanged) event;
        Watcher watcher = channel.watchers.get(change.watch());
        assertThat(watcher.mustBeReset).as(name).isFalse();
        assertThat(Change.of(change)).as(name).isEqualTo(watcher.owed.poll());
        watcher.lastIndex = change.index();
        watcher.mayBeReset = false;
        sent++;
      }
    }

    void read() {
      String lock = pick(LOCKS);
      long before = Math.max(0, context.appliedIndex() + 20 - random.nextInt(60));
      List<PastEvents> pages = new ArrayList<>();
      reads.request(lock, before, pages::add);
      context.clock().setNow(context.nowNanos() + Watches.REST_NANOS);
      reads.endTurn();
      List<Change> expected = new ArrayList<>();
      for (Change change : log) {
        if (change.lock().equals(lock)
            && change.index() >= window.firstIndex()
            && change.index() < before) {
          expected.add(0, change);
        }
      }
      assertThat(pages.get(0).events())
          .as(name)
          .map(it -> Change.of(it.event()))
          .isEqualTo(expected);
      assertThat(pages.get(0).more()).as(name).isFalse();
    }
  }
}
