package io.holdfast.chaos.hold;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.hold.ContendedHold.State;
import io.holdfast.chaos.workload.ChosenTtl;
import io.holdfast.chaos.workload.WorkloadContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The contended holds of a run, one at a time. The first has the workloads' TTL and meets no fault.
 * Each later one has a TTL longer than any outage, and spans a fault and all that overlap it. Holds
 * of the other {@linkplain HoldKind kinds}, and one with the {@linkplain OrdinaryHold ordinary
 * TTL}, accompany each of them.
 *
 * <p>The long TTL is {@linkplain ChosenTtl chosen} before the first fault. If the service refuses
 * or ignores it, the holds get a shorter one.
 *
 * <p>Its methods are for any thread but the workloads' loop, which owns its state.
 */
public final class FaultHolds implements Holds {
  /** The name of the hold that meets no fault. Later ones have the following numbers. */
  public static final String FIRST = "0";

  private static final Duration LONG_TTL_MIN = Duration.ofMinutes(2);
  private static final Duration RECOVERY = Duration.ofMinutes(1);

  /** A TTL of the workloads from this length is used as it is, since a trial would take as long. */
  private static final Duration MEDIUM_TTL = Duration.ofSeconds(30);

  private static final Duration FIRST_HOLD_MAX = Duration.ofSeconds(10);

  /** On a slow machine a short lease may always end before the rival's answer. */
  private static final long OPENING_NANOS_MAX = 30_000_000_000L;

  /** How long a fault waits for the accompanying holds, on which its counting does not depend. */
  private static final long COMPANION_NANOS_MAX = 3_000_000_000L;

  private final WorkloadContext context;
  private final HoldClients clients;
  private final ChosenTtl chosen;
  private final Duration ordinaryTtl;
  private final List<HoldKind> otherKinds;
  private final List<ContendedHold> open = new ArrayList<>();
  private final List<ContendedHold> longHolds = new ArrayList<>();
  private final Set<Integer> reachedPeers = new TreeSet<>();
  private @Nullable ContendedHold current;
  private List<ContendedHold> companions = List.of();
  private Optional<OrdinaryHold> ordinary = Optional.empty();
  private long openedNanos;
  private @Nullable String currentShortWhy;
  private boolean tried;
  private volatile boolean omitted;
  private boolean finishing;
  private int number;

  /** No hold is open yet. */
  public FaultHolds(WorkloadContext context, List<HoldKind> kinds, HoldClients clients) {
    this.context = context;
    this.clients = clients;
    this.otherKinds = kinds.stream().filter(it -> it != HoldKind.EXCLUSIVE).toList();
    this.ordinaryTtl = context.load().sessionTtl();
    this.chosen = new ChosenTtl(context);
  }

  /**
   * Starts the first hold and the trial of the long TTL. Call it after the workloads' first grant,
   * so that a service with one TTL for all locks has theirs.
   */
  public void start(Duration longestFault) {
    Duration wanted = RECOVERY.plus(longestFault.multipliedBy(2));
    List<Duration> candidates =
        Stream.of(wanted.compareTo(LONG_TTL_MIN) > 0 ? wanted : LONG_TTL_MIN, MEDIUM_TTL)
            .filter(it -> ordinaryTtl.compareTo(MEDIUM_TTL) < 0)
            .toList();
    context.environment().after(0, () -> holdWithoutFault(candidates));
  }

  /** Starts the first hold of a run that has no faults, and so needs no long lease. */
  public void startWithoutFaults() {
    if (context.has(Capability.LEASES)) {
      context.environment().after(0, () -> holdWithoutFault(List.of()));
    } else {
      start(Duration.ZERO);
    }
  }

  /** Instead of a start: no client is opened, and no fault waits. */
  public void omit() {
    omitted = true;
  }

  private void holdWithoutFault(List<Duration> candidates) {
    clients.moveHolders();
    ContendedHold first = newHold(HoldKind.EXCLUSIVE, FIRST, ordinaryTtl, rivalPeers());
    List<ContendedHold> others = newCompanions(FIRST, ordinaryTtl);
    for (ContendedHold hold : Stream.concat(Stream.of(first), others.stream()).toList()) {
      var unused =
          hold.standing()
              .thenRun(
                  () -> {
                    hold.faultBegan();
                    context.environment().after(firstHoldNanos(hold), hold::close);
                  });
      context.environment().after(OPENING_NANOS_MAX, () -> closeIfOpening(hold));
    }
    var unused =
        CompletableFuture.anyOf(first.standing(), first.closed())
            .thenCompose(
                begun ->
                    CompletableFuture.allOf(
                        first.closed(), chosen.choose(candidates, () -> finishing)))
            .thenRun(
                () -> {
                  others.forEach(FaultHolds::closeIfOpening);
                  tried = true;
                });
  }

  /** Without leases the driver says nothing of its TTL, so this stays well within it. */
  private long firstHoldNanos(ContendedHold hold) {
    long leaseNanos = Math.max(ordinaryTtl.toNanos(), hold.leaseNanos());
    return Math.min(
        leaseNanos / 10 * (context.has(Capability.LEASES) ? 8 : 5), FIRST_HOLD_MAX.toNanos());
  }

  /**
   * The peers that get a rival of their own. A driver may be unable to use a single peer, so those
   * that never answered are left out, but not on the evidence of the brief first hold alone.
   */
  private List<Integer> rivalPeers() {
    int peers = context.environment().endpoints().size();
    return current == null || reachedPeers.isEmpty()
        ? Stream.iterate(1, it -> it + 1).limit(peers > 1 ? peers : 0).toList()
        : List.copyOf(reachedPeers);
  }

  private static void closeIfOpening(ContendedHold hold) {
    if (hold.state() == State.OPENING) {
      hold.close();
    }
  }

  private List<ContendedHold> newCompanions(String name, Duration holderTtl) {
    return otherKinds.stream().map(kind -> newHold(kind, name, holderTtl, List.of())).toList();
  }

  private ContendedHold newHold(
      HoldKind kind, String name, Duration holderTtl, Iterable<Integer> peers) {
    LockDriver holder = clients.newHolder(context.options("holder-" + name, holderTtl));
    ClientOptions options = context.options("rival-" + name, ordinaryTtl);
    LockDriver rival = clients.newRival(options);
    Map<Integer, LockDriver> ofPeers = new TreeMap<>();
    peers.forEach(peer -> clients.newRivalAt(options, peer).ifPresent(it -> ofPeers.put(peer, it)));
    ContendedHold hold = new ContendedHold(context, kind, name, holder, rival, ofPeers);
    open.add(hold);
    var unused =
        hold.closed()
            .thenRun(
                () -> {
                  open.remove(hold);
                  reachedPeers.addAll(hold.reachedPeers());
                });
    return hold;
  }

  @Override
  public boolean prepare(Optional<String> endsHoldsWhy) {
    return omitted || onLoop(() -> advance(endsHoldsWhy));
  }

  private boolean advance(Optional<String> endsHoldsWhy) {
    ContendedHold hold = current;
    if (hold == null || hold.state() == State.CLOSED) {
      if (tried && open.isEmpty()) {
        openNext(endsHoldsWhy);
      }
      return false;
    }
    if (hold.isAnswered()) {
      hold.close();
    }
    boolean accompanied =
        companions.stream().noneMatch(it -> it.state() == State.OPENING)
            || context.environment().nowNanos() - openedNanos > COMPANION_NANOS_MAX;
    return hold.state() == State.STANDING
        && !hold.isCalm()
        && accompanied
        && ordinary.map(OrdinaryHold::prepare).orElse(true);
  }

  private void openNext(Optional<String> endsHoldsWhy) {
    Duration holderTtl = endsHoldsWhy.isPresent() ? ordinaryTtl : chosen.ttl();
    String name = Integer.toString(++number);
    clients.moveHolders();
    current = newHold(HoldKind.EXCLUSIVE, name, holderTtl, rivalPeers());
    companions = newCompanions(name, holderTtl);
    if (!holderTtl.equals(ordinaryTtl)) {
      longHolds.add(current);
      longHolds.addAll(companions);
    }
    if (context.has(Capability.LEASES)) {
      ordinary =
          Optional.of(
              new OrdinaryHold(
                  name,
                  it -> newHold(HoldKind.EXCLUSIVE, it, ordinaryTtl, List.of()),
                  context.environment()::nowNanos));
    }
    currentShortWhy = endsHoldsWhy.or(chosen::shortWhy).orElse(null);
    openedNanos = context.environment().nowNanos();
    List<ContendedHold> own = companions;
    Optional<OrdinaryHold> ownOrdinary = ordinary;
    Runnable closeOthers =
        () -> {
          own.forEach(ContendedHold::close);
          ownOrdinary.ifPresent(OrdinaryHold::close);
        };
    var unused =
        current
            .closed()
            .thenRun(() -> context.environment().after(COMPANION_NANOS_MAX, closeOthers));
  }

  @Override
  public Optional<Span> join(Optional<String> endsHoldsWhy, boolean late) {
    if (omitted) {
      return Optional.of(new Span(null, null, () -> {}));
    }
    return onLoop(
        () -> {
          boolean ready = advance(endsHoldsWhy);
          ContendedHold hold = current;
          if (hold == null || !(ready || (late && hold.state() == State.STANDING))) {
            return Optional.empty();
          }
          List<ContendedHold> met =
              Stream.of(
                      Stream.of(hold),
                      companions.stream(),
                      ordinary.map(OrdinaryHold::meet).stream())
                  .flatMap(it -> it)
                  .filter(it -> it.state() == State.STANDING)
                  .toList();
          met.forEach(ContendedHold::faultBegan);
          return Optional.of(
              new Span(
                  hold.name(),
                  endsHoldsWhy.orElse(currentShortWhy),
                  () ->
                      context
                          .environment()
                          .after(0, () -> met.forEach(ContendedHold::faultEnded))));
        });
  }

  @Override
  public boolean isSettled() {
    return omitted
        || onLoop(
            () ->
                tried
                    && open.stream()
                        .allMatch(it -> it.state() != State.STANDING || it.isAnswered()));
  }

  /** Ends the holds. Unlike the other methods, this one is called on the loop. */
  public CompletableFuture<Void> finish() {
    finishing = true;
    List<ContendedHold> last = List.copyOf(open);
    last.forEach(ContendedHold::close);
    return CompletableFuture.allOf(
            last.stream().map(ContendedHold::closed).toArray(CompletableFuture[]::new))
        .thenCompose(
            closed ->
                chosen.confirm(longHolds.stream().flatMap(it -> it.loss().stream()).toList()));
  }

  /** Not interruptible, because a fault that is being stopped still has to end its span. */
  private <T> T onLoop(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, it -> context.environment().after(0, it)).join();
  }
}
