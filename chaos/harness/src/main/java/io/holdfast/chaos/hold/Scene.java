package io.holdfast.chaos.hold;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.PortableSession;
import io.holdfast.chaos.hold.Contender.Answer;
import io.holdfast.chaos.workload.Caller.Held;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.WorkloadContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The scripted requests around one fault that may depose the leader. Each client stays at one peer.
 *
 * <ol>
 *   <li>A client at the leader holds {@link #KEPT}. Others {@linkplain SceneWriter write} until the
 *       fault is in place, so that it follows an acknowledged write as closely as possible.
 *   <li>The other peers are asked about the newest write until they respond. The first that does is
 *       served by the successor.
 *   <li>That peer grants {@link #FIRST}, and every other peer is asked about it until it answers.
 *   <li>The session of {@link #KEPT} is ended at that peer, and then renewed at the old leader. If
 *       the driver cannot do that, its own renewals go on while a rival at that peer tries for the
 *       lock.
 * </ol>
 *
 * <p>A peer has answered when it responds without an error or a timeout. The requests go on for up
 * to 30 s after the fault. One that times out is repeated at once, so that it waits at a paused
 * peer.
 *
 * <p>The script only records. The checker judges its locks like any others.
 *
 * <p>Its public methods are for any thread. Its state belongs to the workloads' loop.
 */
public final class Scene {
  static final String NEWEST = "newest-";
  static final String FIRST = "first";
  private static final String KEPT = "kept";
  static final String WARM_UP = "warm-up-";

  /** With several, a write is more often about to commit when the fault comes. */
  private static final int WRITERS = 4;

  /** A fault may take seconds to inject. */
  private static final int WRITES_MAX = 50;

  /** A read that is sent before the last acknowledgement has arrived may miss that write. */
  private static final long ACKNOWLEDGED_NANOS = 50_000_000;

  private static final long PREPARE_MILLIS_MAX = 2_000;

  /** For how long requests are repeated in the preparation, and after the fault. */
  private static final long RETRIES_NANOS = 30_000_000_000L;

  private static final long RETRY_NANOS_MIN = 5_000_000;
  private static final long RETRY_NANOS_MAX = 1_000_000_000;
  private static final long CHALLENGE_NANOS = 250_000_000;
  private static final Duration WAIT = Duration.ofSeconds(2);

  private final WorkloadContext context;
  private final Loops loops;
  private final String locks;
  private final int leader;
  private final IntFunction<LockDriver> pinnedTo;
  private final List<Contender> clients = new ArrayList<>();
  private final List<SceneWriter> writers = new ArrayList<>();
  private final Map<Integer, Contender> askers = new TreeMap<>();
  private final CompletableFuture<Boolean> prepared = new CompletableFuture<>();
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> inPlace = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Boolean> played = new CompletableFuture<>();
  private final CompletableFuture<Boolean> answered = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** The peers that have yet to answer about {@link #FIRST}. */
  private final Set<Integer> silent = new HashSet<>();

  private boolean isOver;

  /**
   * @param leader the peer that is taken for the leader
   */
  Scene(WorkloadContext context, String name, int leader, IntFunction<LockDriver> pinnedTo) {
    this.context = context;
    this.loops = new Loops(context, Scenes.NAME);
    this.locks = context.prefix() + name + "/";
    this.leader = leader;
    this.pinnedTo = pinnedTo;
  }

  /** Completes with whether every peer has responded, and the fault may begin. */
  public CompletableFuture<Boolean> prepared() {
    return prepared;
  }

  /** Waits for a moment until it is {@link #prepared}. A fault does not depend on its scene. */
  public void awaitPrepared() throws InterruptedException {
    try {
      boolean unused = prepared.get(PREPARE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException late) {
      // The scene is then not played.
    }
  }

  /** Completes with whether the old leader was asked about a write of its successor. */
  public CompletableFuture<Boolean> played() {
    return played;
  }

  /** Completes, if it was played, with whether every peer has answered about that write in time. */
  public CompletableFuture<Boolean> answered() {
    return answered;
  }

  /** Completes when its clients are closed. */
  public CompletableFuture<Void> closed() {
    return closed;
  }

  /** The fault is about to be injected. */
  public void faultBegins() {
    context
        .environment()
        .after(
            0,
            () -> {
              isOver |= !prepared.isDone();
              begun.complete(null);
            });
  }

  /** The injection has returned. */
  public void faultIsInPlace() {
    cue(inPlace);
  }

  /** The fault has been healed, or will not be injected. */
  public void faultEnded() {
    cue(ended);
  }

  private void cue(CompletableFuture<Void> moment) {
    context.environment().after(0, () -> moment.complete(null));
  }

  /** Repeats no more requests. Called on the loop. */
  void stop() {
    isOver = true;
    ended.complete(null);
  }

  /** Called on the loop. */
  void start() {
    context.environment().after(RETRIES_NANOS, () -> isOver |= !prepared.isDone());
    var unusedTimer = ended.thenRun(() -> context.environment().after(RETRIES_NANOS, this::stop));
    var unused =
        CompletableFuture.<Void>completedFuture(null)
            .thenCompose(started -> prepareAndPlay())
            .exceptionally(this::broken)
            .thenCompose(
                done -> {
                  prepared.complete(false);
                  played.complete(false);
                  return all(clients.stream().map(Contender::close));
                })
            .thenRun(() -> closed.complete(null));
  }

  private CompletableFuture<Void> prepareAndPlay() {
    for (int peer = 1; peer <= context.environment().endpoints().size(); peer++) {
      askers.put(peer, clientAt(peer));
    }
    for (int number = 1; number <= WRITERS; number++) {
      writers.add(new SceneWriter(context, clientAt(leader), locks + NEWEST + number));
    }
    Contender holder = clientAt(leader);
    // A peer that is cut off may accept no new client, so all connect first.
    return all(clients.stream()
            .map(it -> askUntilAnswered(it, locks + WARM_UP + clients.indexOf(it))))
        .thenCompose(
            connected ->
                all(writers.stream().map(it -> it.write(1, () -> isOver)))
                    .thenCombine(keep(holder), (written, kept) -> kept))
        .thenCompose(
            kept -> {
              prepared.complete(!isOver);
              return isOver ? Loops.ifPresent(kept, holder::release) : play(holder, kept);
            })
        .thenCompose(done -> all(writers.stream().map(SceneWriter::finish)));
  }

  private CompletableFuture<Optional<Held>> keep(Contender holder) {
    return !isOver && context.has(Capability.LEASES)
        ? holder.hold(locks + KEPT, WAIT)
        : completedFuture(Optional.empty());
  }

  private CompletableFuture<Void> play(Contender holder, Optional<Held> kept) {
    CompletableFuture<?> stopped = CompletableFuture.anyOf(inPlace, ended);
    CompletableFuture<Void> written =
        CompletableFuture.anyOf(begun, ended)
            .thenCompose(
                cue -> all(writers.stream().map(it -> it.write(WRITES_MAX, stopped::isDone))));
    CompletableFuture<Void> asked =
        stopped.thenCompose(
            cue ->
                inPlace.isDone()
                    ? loops.pause(ACKNOWLEDGED_NANOS).thenCompose(over -> askAll(holder, kept))
                    : Loops.ifPresent(kept, holder::release));
    return CompletableFuture.allOf(written, asked);
  }

  /** The old leader gets no request yet, because it may be wrong only about its first. */
  private CompletableFuture<Void> askAll(Contender holder, Optional<Held> kept) {
    String newest = SceneWriter.newestLock(writers);
    CompletableFuture<Optional<Integer>> serving = new CompletableFuture<>();
    Map<Integer, CompletableFuture<Void>> idle = new TreeMap<>();
    askers.forEach(
        (peer, asker) ->
            idle.put(
                peer,
                peer == leader && askers.size() > 1
                    ? completedFuture(null)
                    : askUntilAnswered(asker, newest)
                        .thenRun(() -> serving.complete(Optional.of(peer).filter(it -> !isOver)))));
    CompletableFuture<Void> followed =
        serving.thenCompose(
            peer ->
                peer.isEmpty()
                    ? Loops.ifPresent(kept, holder::release)
                    : CompletableFuture.allOf(
                        Loops.ifPresent(kept, it -> renewAtOldLeader(holder, it, peer.get())),
                        grantFirst(peer.get(), idle)));
    return CompletableFuture.allOf(followed, all(idle.values().stream()));
  }

  /**
   * @param idle for each peer, when its client is free for the next request
   */
  private CompletableFuture<Void> grantFirst(
      int serving, Map<Integer, CompletableFuture<Void>> idle) {
    Contender granted = asker(serving);
    return acquireFirst(granted)
        .thenCompose(
            first ->
                Loops.ifPresent(
                    first,
                    held -> {
                      CompletableFuture<Void> seen = askAboutFirst(serving, idle);
                      played.complete(true);
                      return withinHold(seen)
                          .thenRun(() -> markEnd(held, serving))
                          .thenCompose(over -> granted.release(held))
                          .thenCompose(released -> seen);
                    }));
  }

  /** Only an answer about a lock that is still held can show a stale peer. */
  private void markEnd(Held first, int serving) {
    // A client gives up its lease before the service does.
    boolean wasHeld =
        first.hold().remainingNanos() > 0
            || askers.keySet().stream()
                .allMatch(peer -> peer == serving || asker(peer).hasSeen(first));
    boolean isAnswered = silent.isEmpty() && wasHeld;
    context
        .recorder()
        .mark("harness", isAnswered ? Scenes.ANSWERED_MARK : Scenes.UNANSWERED_MARK, locks);
    answered.complete(isAnswered);
  }

  /** A peer that serves stale reads responds before it has a leader. */
  private CompletableFuture<Optional<Held>> acquireFirst(Contender client) {
    return client
        .hold(locks + FIRST, WAIT)
        .thenCompose(
            first ->
                first.isPresent() || ended.isDone()
                    ? completedFuture(first)
                    : loops.pause(CHALLENGE_NANOS).thenCompose(over -> acquireFirst(client)));
  }

  private CompletableFuture<Void> askAboutFirst(
      int serving, Map<Integer, CompletableFuture<Void>> idle) {
    idle.keySet().stream().filter(peer -> peer != serving).forEach(silent::add);
    return all(
        idle.entrySet().stream()
            .filter(it -> it.getKey() != serving)
            .map(
                it ->
                    it.getValue()
                        .thenCompose(free -> askUntilAnswered(asker(it.getKey()), locks + FIRST))
                        .thenApply(isAnswered -> isAnswered && silent.remove(it.getKey()))));
  }

  /** Without leases the driver says nothing of its TTL, so a hold stays well within it. */
  private CompletableFuture<?> withinHold(CompletableFuture<Void> wanted) {
    return context.has(Capability.LEASES)
        ? wanted
        : CompletableFuture.anyOf(wanted, loops.pause(context.load().sessionTtl().toNanos() / 2));
  }

  private CompletableFuture<Void> renewAtOldLeader(Contender holder, Held kept, int serving) {
    Optional<PortableSession> session = kept.hold().portableSession();
    if (session.isEmpty()) {
      return challenge(holder, kept, clientAt(serving)).thenCompose(done -> holder.release(kept));
    }
    return holder.endAndRenew(kept, session.get(), serving, leader);
  }

  private CompletableFuture<Void> challenge(Contender holder, Held kept, Contender rival) {
    return rival
        .contend(locks + KEPT)
        .thenCompose(
            answer -> {
              holder.certify(kept);
              return answer == Answer.GRANTED || ended.isDone()
                  ? completedFuture(null)
                  : CompletableFuture.anyOf(ended, loops.pause(CHALLENGE_NANOS))
                      .thenCompose(over -> challenge(holder, kept, rival));
            });
  }

  /** Completes with false if the scene is over first. */
  private CompletableFuture<Boolean> askUntilAnswered(Contender asker, String lock) {
    return askUntilAnswered(asker, lock, RETRY_NANOS_MIN);
  }

  /**
   * The pause counts from the sending, so a request that has timed out is repeated at once. A
   * paused peer then finds one waiting when it resumes, which may be the only one that it gets
   * wrong.
   */
  private CompletableFuture<Boolean> askUntilAnswered(
      Contender asker, String lock, long pauseNanos) {
    if (isOver) {
      return completedFuture(false);
    }
    CompletableFuture<Void> pause = loops.pause(pauseNanos);
    long nanosMax = lock.equals(locks + FIRST) ? CHALLENGE_NANOS : RETRY_NANOS_MAX;
    long nextNanos = Math.min(2 * pauseNanos, nanosMax);
    return asker
        .look(lock)
        .thenCompose(
            isAnswered ->
                isAnswered
                    ? completedFuture(true)
                    : pause.thenCompose(over -> askUntilAnswered(asker, lock, nextNanos)));
  }

  private Contender asker(int peer) {
    return Optional.ofNullable(askers.get(peer)).orElseThrow();
  }

  private Contender clientAt(int peer) {
    Contender client = Contender.pinned(context, pinnedTo.apply(peer), peer);
    clients.add(client);
    return client;
  }

  private static CompletableFuture<Void> all(Stream<? extends CompletableFuture<?>> calls) {
    return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new));
  }

  private @Nullable Void broken(Throwable thrown) {
    loops.reportDefect("a scene", thrown);
    return null;
  }
}
