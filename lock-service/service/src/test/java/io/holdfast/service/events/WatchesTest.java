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
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many watches of one client beside a few of others. */
class WatchesTest {
  private static final int CONNECTIONS = 20;
  private static final int WATCHES_EACH = 250;
  private static final int EVENTS = 30;
  private static final int WINDOW_EVENTS = PeerServiceSettings.Window.DEFAULT.eventsMax();

  /** What each connection was sent, and how much all of them in this turn. */
  private final Map<ClientChannel, List<Long>> sent = new LinkedHashMap<>();

  private int sentInTurn;
  private long lastIndex;

  private final PeerContext context =
      new PeerContext(
          new PeerId(1),
          PeerServiceSettings.DEFAULT,
          new LockStateMachine(),
          new Random(1),
          Batch.Sizes.DEFAULT);
  private final Watches watches =
      new Watches(context, new WatchWindow(WINDOW_EVENTS, 16L << 20), this::push);

  private void push(ClientChannel channel, Event event) {
    sent.get(channel).add(((Event.LockChanged) event).index());
    sentInTurn++;
  }

  /** A connection that is always ready, unless it is told otherwise. */
  private static final class Connection implements ClientChannel {
    private boolean ready = true;
    private int asked;

    @Override
    public void reply(long id, Reply reply) {}

    @Override
    public void event(Event event) {}

    @Override
    public boolean isReady() {
      asked++;
      return ready;
    }

    @Override
    public void flush() {}
  }

  private Connection watching(String client, int count) {
    return watching(client, count, i -> new Request.Watch(null, "", 0));
  }

  private Connection watching(String client, int count, IntFunction<Request.Watch> ask) {
    Connection connection = new Connection();
    sent.put(connection, new ArrayList<>());
    for (int i = 0; i < count; i++) {
      assertThat(watches.watch(connection, client, ask.apply(i)))
          .isInstanceOf(Reply.Watching.class);
    }
    return connection;
  }

  /** Ends the turn in which the watches have rested. */
  private void endNextTurn() {
    context.clock().setNow(context.nowNanos() + Watches.REST_NANOS);
    watches.endTurn();
  }

  private boolean isBehind() {
    return watches.untilNextWakeNanos() < Long.MAX_VALUE;
  }

  private void happen(int events) {
    happen(events, i -> "a");
  }

  private void happen(int events, IntFunction<String> lock) {
    Holder holder =
        new Holder(
            7, "", new FencingToken(1), AcquireMode.exclusive(), 1, false, 0, "", false, 0, false);
    for (int i = 0; i < events; i++) {
      context.setApplied(++lastIndex);
      LockName name = LockName.of(lock.apply(i));
      watches.event(
          new LockEvent.Freed(
              lastIndex, name, holder, LockEvent.FreeCause.RELEASED, LockEvent.Client.UNKNOWN),
          null);
    }
  }

  private static Request.Watch ask(boolean byPrefix, String lock, long from) {
    return byPrefix ? new Request.Watch(null, lock, from) : new Request.Watch(lock, null, from);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEventVisitsOnlyTheWatchesThatItMatchesAndIdleOnesAreNeverReset(boolean byPrefix) {
    List<Connection> idle = new ArrayList<>();
    for (int i = 0; i < 39; i++) {
      String segment = "m/" + i + "/";
      idle.add(watching("idle", WATCHES_EACH, n -> ask(byPrefix, segment + n + "/x", 0)));
    }
    Connection wanting = watching("idle", 1, n -> ask(byPrefix, "m/7/wanted", 0));

    happen(WINDOW_EVENTS + 1, i -> "m/" + i % 40 + "/" + i + "/y");
    happen(1, i -> "m/7/wanted");
    endNextTurn();

    assertThat(sent.get(wanting)).containsExactly(lastIndex);
    assertThat(isBehind()).isFalse();
    assertThat(idle).allMatch(connection -> connection.asked == 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWatchCatchesUpOverAFullWindowOfOtherLocksInOneTurn(boolean byPrefix) {
    happen(WINDOW_EVENTS, i -> i % 30_000 == 5 ? "m" : (i % 2 == 0 ? "a/" : "z/") + i);
    Connection late = watching("late", 1, n -> ask(byPrefix, "m", 1));

    endNextTurn();

    assertThat(sent.get(late)).containsExactly(6L, 30_006L, 60_006L);
    assertThat(isBehind()).isFalse();
  }

  @Test
  void aTurnAsksASlowConnectionOnceHoweverManyWatchesItHas() {
    Connection slow = watching("slow", WATCHES_EACH);
    slow.ready = false;
    happen(1);
    endNextTurn();
    slow.asked = 0;

    happen(1);
    endNextTurn();

    assertThat(slow.asked).isEqualTo(1);
  }

  @Test
  void manyWatchesOfOneClientHoldUpNeitherTheTurnNorAnother() {
    for (int i = 0; i < CONNECTIONS; i++) {
      watching("greedy", WATCHES_EACH);
    }
    Connection other = watching("other", 1);
    happen(EVENTS);
    int turns = 0;
    do {
      sentInTurn = 0;
      endNextTurn();
      turns++;
      assertThat(sentInTurn).as("events in turn %s", turns).isLessThan(150);
      assertThat(sent.get(other)).as("events of another after turn %s", turns).hasSize(EVENTS);
    } while (isBehind());
    assertThat(turns).isGreaterThan(CONNECTIONS * WATCHES_EACH * EVENTS / 150);
    assertThat(sent.values().stream().mapToInt(List::size).sum())
        .isEqualTo((CONNECTIONS * WATCHES_EACH + 1) * EVENTS);
    assertThat(sent.get(other)).isSorted();
  }

  @Test
  void aConnectionThatWatchedNothingForAWhileMayWatchAgain() {
    Connection connection = watching("a", 1);
    watches.unwatch(connection, new Request.Unwatch(1));
    happen(1);
    endNextTurn();
    assertThat(watches.watch(connection, "a", new Request.Watch(null, "", 0)))
        .isInstanceOf(Reply.Watching.class);
    happen(EVENTS);
    endNextTurn();
    assertThat(sent.get(connection)).hasSize(EVENTS);
  }

  @Test
  void aClientThatStandsStillKeepsNoTurnBusy() {
    Connection slow = watching("slow", WATCHES_EACH);
    slow.ready = false;
    happen(EVENTS);
    endNextTurn();
    assertThat(isBehind()).isFalse();
    slow.ready = true;
    do {
      endNextTurn();
    } while (isBehind());
    assertThat(sent.get(slow)).hasSize(WATCHES_EACH * EVENTS);
  }
}
