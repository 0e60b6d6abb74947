package io.holdfast.chaos.nemesis;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Keeps concurrent faults out of each other's {@link Scope}. A fault waits for peers at most once,
 * and takes all of them or none, so reservations cannot deadlock. Thread-safe.
 */
public final class Reservations {
  private final List<Integer> peers;
  private final boolean overlapping;
  private final List<Reservation> open = new ArrayList<>();
  private int waitingForCluster;

  /**
   * Nothing is reserved yet.
   *
   * @param overlapping whether several faults may be active at once
   */
  public Reservations(List<Integer> peers, boolean overlapping) {
    this.peers = List.copyOf(peers);
    this.overlapping = overlapping;
  }

  /**
   * Waits until the scope is free, and reserves it.
   *
   * @param seed of the fault's choices
   * @param onTargets runs when the fault has reserved the peers that it selected
   */
  public synchronized Reservation reserve(Scope scope, long seed, Runnable onTargets)
      throws InterruptedException {
    int alone = scope == Scope.CLUSTER ? 1 : 0;
    waitingForCluster += alone;
    try {
      while (!isFree(scope)) {
        wait();
      }
    } finally {
      waitingForCluster -= alone;
      notifyAll();
    }
    Reservation reservation = new Reservation(scope, seed, onTargets);
    if (scope == Scope.ALL_MACHINES) {
      reservation.targets = peers;
    }
    open.add(reservation);
    return reservation;
  }

  private boolean isFree(Scope scope) {
    if (scope != Scope.CLUSTER && (waitingForCluster > 0 || isOpen(Scope.CLUSTER))) {
      return false;
    }
    return switch (scope) {
      case MACHINE, INTERFACE -> true;
      case ALL_MACHINES -> taken(scope).isEmpty();
      case LINKS, MEMBERS, CLIENTS -> !isOpen(scope);
      case CLUSTER -> open.isEmpty();
    };
  }

  private boolean isOpen(Scope scope) {
    return open.stream().anyMatch(other -> other.scope == scope);
  }

  /** The peers that a fault of this scope must not select. */
  private Set<Integer> taken(Scope scope) {
    return open.stream()
        .filter(other -> (other.scope == Scope.INTERFACE) == (scope == Scope.INTERFACE))
        .flatMap(other -> other.targets.stream())
        .collect(Collectors.toSet());
  }

  /** What one fault has reserved. It is also the source of that fault's random choices. */
  public final class Reservation implements RandomGenerator, AutoCloseable {
    private final Scope scope;
    private final SplittableRandom random;
    private final Runnable onTargets;
    private volatile List<Integer> targets = List.of();
    private volatile Optional<Aim> aim = Optional.empty();
    private volatile Optional<List<Integer>> endangered = Optional.empty();

    private Reservation(Scope scope, long seed, Runnable onTargets) {
      this.scope = scope;
      this.random = new SplittableRandom(seed);
      this.onTargets = onTargets;
    }

    /** The reserved peers. */
    public List<Integer> targets() {
      return targets;
    }

    /** Whether the fault may have hit a peer. One that has named no peers may have hit any. */
    public boolean mayHit(int peer) {
      return endangered.orElse(targets.isEmpty() ? peers : targets).contains(peer);
    }

    void endanger(List<Integer> only) {
      endangered = Optional.of(List.copyOf(only));
    }

    /** Overrules the fault's choice of peers. Call it before the injection. */
    public void aimAt(Aim chosen) {
      aim = Optional.of(chosen);
    }

    Optional<Aim> aim() {
      return aim;
    }

    /** Whether other faults may be active. */
    boolean isOverlapping() {
      return overlapping;
    }

    /** Reserves the first free peers of an order; waits until enough of them are free. */
    List<Integer> select(List<Integer> order, int count) throws InterruptedException {
      if (!scope.reservesTargets()) {
        return order.subList(0, count);
      }
      synchronized (Reservations.this) {
        if (!targets.isEmpty()) {
          throw new IllegalStateException("a fault may draw its targets only once");
        }
        while (free(order).size() < count) {
          Reservations.this.wait();
        }
        targets = free(order).subList(0, count);
      }
      onTargets.run();
      return targets;
    }

    private List<Integer> free(List<Integer> order) {
      Set<Integer> taken = taken(scope);
      return order.stream().filter(peer -> !taken.contains(peer)).toList();
    }

    @Override
    public long nextLong() {
      return random.nextLong();
    }

    @Override
    public int nextInt() {
      return random.nextInt();
    }

    @Override
    public void close() {
      synchronized (Reservations.this) {
        open.remove(this);
        Reservations.this.notifyAll();
      }
    }
  }
}
