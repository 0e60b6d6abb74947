package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.client.spi.ClientRuntime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that does nothing but watch. */
class WatchTest {
  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1", "b:1");
  private final List<LockChange> seen = new ArrayList<>();
  private final Watch watch = client.watch("x", seen::add);

  private Script.Line watching() {
    Script.Line line = script.line();
    line.answer(Request.Watch.class, new Reply.Watching(1, 0, false));
    return line;
  }

  /** Lets time pass; whatever the peer is asked meanwhile it answers, or not. */
  private static void passMillis(Script script, long millis, Reply answer) {
    for (long passed = 0; passed < millis; passed += 100) {
      script.advanceMillis(100);
      Script.Line line = script.line();
      List<RequestMessage> asked = line.all(Request.ListLocks.class);
      if (line.open && !asked.isEmpty()) {
        line.answer(asked.get(asked.size() - 1), answer);
      }
    }
  }

  @Test
  void theRetryOfARefusedWatchDoesNotDoubleTheOneOnANewConnection() {
    Script.Line full = script.line();
    full.answer(Request.Watch.class, Reply.Failed.of(ErrorCode.OVERLOADED, "the disk is full"));
    full.tell(new Event.GoingAway());
    script.advanceMillis(150);

    assertThat(script.line()).isNotSameAs(full);
    assertThat(script.line().all(Request.Watch.class)).hasSize(1);
  }

  @Test
  void aWatchThatThePeerRefusesToEndIsEndedWithItsConnection() {
    Script.Line line = watching();
    Watch unused = client.watch("y", seen::add);
    line.answer(Request.Watch.class, new Reply.Watching(2, 0, false));
    watch.close();
    line.answer(Request.Unwatch.class, Reply.Failed.of(ErrorCode.OVERLOADED, "too many requests"));
    script.advanceMillis(200);

    assertThat(line.open).isFalse();
    assertThat(script.line().all(Request.Watch.class))
        .extracting(it -> ((Request.Watch) it.request()).prefix())
        .containsExactly("y");
  }

  @Test
  void aWatchThatThePeerHasAlreadyEndedCostsNoConnection() {
    Script.Line line = watching();
    watch.close();
    line.answer(Request.Unwatch.class, Reply.Failed.of(ErrorCode.NOT_FOUND, "no such watch"));

    assertThat(line.open).isTrue();
  }

  /** Records the calls other than changes. */
  private List<String> notices(Script peer) {
    List<String> notices = new ArrayList<>();
    Watch unused =
        peer.client("a:1")
            .watch(
                "x",
                new WatchListener() {
                  @Override
                  public void changed(LockChange change) {}

                  @Override
                  public void reset(long index) {
                    notices.add("reset");
                  }

                  @Override
                  public void refused(HoldfastException why) {
                    notices.add(why.getClass().getSimpleName());
                  }
                });
    return notices;
  }

  @Test
  void onlyAWatchThatStartsOnARetryIsReset() {
    Script atOnce = new Script();
    Script refusing = new Script();
    Script breaking = new Script();
    List<Script> peers = List.of(atOnce, refusing, breaking);
    List<List<String>> notices = peers.stream().map(this::notices).toList();
    refusing.line().answer(Request.Watch.class, Reply.Failed.of(ErrorCode.OVERLOADED, "disk"));
    refusing.advanceMillis(100);
    breaking.reconnect();
    for (Script peer : peers) {
      peer.line().answer(Request.Watch.class, new Reply.Watching(1, 9, false));
      peer.reconnect();
      peer.line().answer(Request.Watch.class, new Reply.Watching(1, 12, false));
    }
    assertThat(notices).containsExactly(List.of(), List.of("reset"), List.of("reset"));
  }

  private static void refuseCredentials(Script peer, long millis) {
    peer.answersGreetings = false;
    peer.line().breakOff();
    for (long passed = 0; passed < millis; passed += 100) {
      peer.advanceMillis(100);
      peer.line().answer(Request.Hello.class, Reply.Failed.of(ErrorCode.UNAUTHORIZED, "who?"));
    }
  }

  @Test
  void refusedCredentialsEndANewWatchAtOnce() {
    Script peer = new Script();
    List<String> notices = notices(peer);
    refuseCredentials(peer, 100);
    assertThat(notices).containsExactly("AccessDeniedException");
  }

  @Test
  void refusedCredentialsEndARunningWatchAfterTheRequestTimeout() {
    Script peer = new Script();
    List<String> notices = notices(peer);
    for (int rotation = 0; rotation < 3; rotation++) {
      peer.line().answer(Request.Watch.class, new Reply.Watching(1, 9, false));
      refuseCredentials(peer, 4_000);
      peer.answersGreetings = true;
      peer.advanceMillis(1_000);
    }
    assertThat(notices).isEmpty();
    refuseCredentials(peer, 10_000);
    assertThat(notices).containsExactly("AccessDeniedException");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLambdaOutlastsRefusedCredentialsWithOneWarning(boolean running) {
    List<Optional<Leader>> leaders = new ArrayList<>();
    Script other = new Script();
    Watch unused = other.client("a:1").election("y").observe(leaders::add);
    try (LoggedLines log = new LoggedLines()) {
      for (Script peer : List.of(script, other)) {
        if (running) {
          peer.line().answer(Request.Watch.class, new Reply.Watching(1, 0, false));
        }
        refuseCredentials(peer, 60_000);
        peer.answersGreetings = true;
        peer.advanceMillis(3_500);
        peer.line().answer(Request.Watch.class, new Reply.Watching(1, 0, false));
      }
      assertThat(log.lines)
          .containsExactly(
              "the watch of 'x' waits for valid credentials: who?",
              "the watch of 'y' waits for valid credentials: who?");
    }
    script.line().tell(changed(5));
    assertThat(seen).hasSize(1);
    assertThat(other.line().all(Request.GetLock.class)).isNotEmpty();
  }

  @Test
  void aMissingPermissionEndsALambdaWithAWarning() {
    try (LoggedLines log = new LoggedLines()) {
      script.line().answer(Request.Watch.class, Reply.Failed.of(ErrorCode.FORBIDDEN, "no read"));
      assertThat(log.lines).containsExactly("a watch has ended: no read");
    }
  }

  @Test
  void anObserverThatHandlesRefusalsIsNotified() {
    List<HoldfastException> refusals = new ArrayList<>();
    class Handling implements ElectionListener {
      @Override
      public void leader(Optional<Leader> leader) {}

      @Override
      public void refused(HoldfastException why) {
        refusals.add(why);
      }
    }
    Watch unused = client.election("x").observe(new Handling() {});
    refuseCredentials(script, 100);
    assertThat(refusals).singleElement().isInstanceOf(AccessDeniedException.class);
  }

  @Test
  void aRunningObservationOutlastsRefusedCredentialsThatMeetItsRead() {
    Script peer = new Script();
    List<Optional<Leader>> leaders = new ArrayList<>();
    Watch unused = peer.client("a:1").election("x").observe(leaders::add);
    peer.line().answer(Request.Watch.class, new Reply.Watching(1, 9, false));
    refuseCredentials(peer, 2_000);
    peer.answersGreetings = true;
    peer.advanceMillis(3_000);

    assertThat(peer.line().all(Request.Watch.class)).hasSize(1);
    assertThat(peer.line().all(Request.GetLock.class)).isNotEmpty();
  }

  @Test
  void leavesAPeerThatDoesNotAnswer() {
    Script.Line silent = watching();
    silent.tell(changed(5));
    script.failure = peer -> peer.equals(silent.peer) ? Script.Failure.HUNG : null;
    script.advanceMillis(Script.TTL_MILLIS);

    assertThat(silent.open).isFalse();
    Script.Line next = script.line();
    assertThat(next.address).isNotEqualTo(silent.address);
    assertThat(((Request.Watch) next.last(Request.Watch.class).request()).from()).isEqualTo(5);
  }

  @Test
  void aListenerThatIsTooSlowSuspendsTheWatchAndMissesNothing() {
    Script slow = new Script();
    Queue<Runnable> callbacks = new ArrayDeque<>();
    slow.callbacks = callbacks::add;
    List<Long> indexes = new ArrayList<>();
    Watch slowWatch = slow.client("a:1").watch("x", change -> indexes.add(change.index()));
    slow.line().answer(Request.Watch.class, new Reply.Watching(1, 0, false));
    long index = 0;
    while (slow.line().all(Request.Unwatch.class).isEmpty()) {
      slow.line().tell(changed(++index));
      assertThat(index).isLessThanOrEqualTo(ClientRuntime.Windows.DEFAULT.watchEvents());
    }
    slow.line().tell(changed(index + 1));
    assertThat(callbacks.size())
        .isLessThanOrEqualTo(ClientRuntime.Windows.DEFAULT.watchEvents() + 2);

    while (!callbacks.isEmpty()) {
      callbacks.remove().run();
    }
    assertThat(indexes).hasSize((int) index);
    assertThat(((Request.Watch) slow.line().last(Request.Watch.class).request()).from())
        .isEqualTo(index);
    slow.line().answer(Request.Watch.class, new Reply.Watching(1, index, false));
    slow.line().tell(changed(index));
    slow.line().tell(changed(index + 1));
    callbacks.remove().run();
    assertThat(indexes).hasSize((int) index + 1).doesNotHaveDuplicates();
    slowWatch.close();
  }

  @Test
  void leavesAPeerThatIsCutOffFromTheOthers() {
    Script.Line cutOff = watching();
    script.failure = peer -> peer.equals(cutOff.peer) ? Script.Failure.LEADERLESS : null;
    script.advanceMillis(Script.TTL_MILLIS);

    assertThat(cutOff.open).isFalse();
    assertThat(script.lines).anyMatch(line -> !line.address.equals(cutOff.address));
  }

  @Test
  void staysWithAPeerThatServesAlthoughNothingHappens() {
    Script.Line serving = watching();
    passMillis(script, 6 * Script.TTL_MILLIS, new Reply.LockPage(List.of(), false, 9));

    assertThat(script.lines).containsExactly(serving);
    assertThat(serving.all(Request.ListLocks.class)).hasSizeBetween(10, 18);
  }

  @Test
  void triesAHintedPeerAgainThatOnceCouldNotBeReached() {
    Script three = new Script();
    Watch unused = three.client("a:1", "b:1", "c:1").watch("x", seen::add);
    Script.Line first = three.line();
    String hinted = first.address.equals("a:1") ? "b:1" : "a:1";
    three.unreachable.add(hinted);
    first.tell(new Event.LeaderChanged(new LeaderHint("hinted", hinted), null));
    int tried = three.lines.size();
    three.unreachable.clear();
    three.failure = peer -> Script.Failure.LEADERLESS;
    three.advanceMillis(2 * Script.TTL_MILLIS);

    assertThat(three.lines.subList(tried, three.lines.size()))
        .anyMatch(line -> line.address.equals(hinted));
  }

  @Test
  void asksWhatWhoeverMayWatchMayAsk() {
    watching();
    script.advanceMillis(Script.TTL_MILLIS / 2);

    RequestMessage asked = script.line().last(Request.ListLocks.class);
    assertThat(asked.request()).isEqualTo(new Request.ListLocks("x", "", 1, false));
  }

  @Test
  void leavesTheAskingToTheKeepAlivesOfASession() {
    Script.Line line = watching();
    client.lock("y").acquireAsync();
    line.answer(Request.Acquire.class, Script.granted("y", 1));
    script.advanceMillis(3 * Script.TTL_MILLIS);

    assertThat(script.lines).containsExactly(line);
    assertThat(line.all(Request.ListLocks.class)).isEmpty();
  }

  @Test
  void asksNothingMoreWhenTheLastWatchIsClosed() {
    Script.Line line = watching();
    watch.close();
    script.advanceMillis(3 * Script.TTL_MILLIS);

    assertThat(line.all(Request.ListLocks.class)).isEmpty();
  }

  private static Event changed(long index) {
    return new Event.LockChanged(
        1, index, Event.Change.GRANTED, "x", Script.SESSION, "owner", 1, null, false, 0, "", null);
  }
}
