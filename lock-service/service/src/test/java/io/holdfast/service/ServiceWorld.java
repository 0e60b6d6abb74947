package io.holdfast.service;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.RaftInvariants;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.sim.TimingRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** The simulated world in the words of these tests. A broken rule of Raft fails the test. */
public final class ServiceWorld {
  private static final int PEERS_MAX = 9;
  private static final long MILLI = 1_000_000;

  private final SimWorld world;
  private final Random random;
  private final RaftInvariants invariants;
  private final PeerNetwork network;

  ServiceWorld(long seed, Configuration founding) {
    world = new SimWorld(seed, false);
    random = new Random(seed);
    invariants =
        new RaftInvariants(world, new TimingRules(world, Timing.DEFAULT.electionTimeoutMaxNanos()));
    invariants.founded(founding);
    network = new PeerNetwork(world, PEERS_MAX, conditions(0, 0, 0), invariants);
  }

  private static PeerNetwork.Conditions conditions(double loss, double doubled, double late) {
    return new PeerNetwork.Conditions(100_000, 500_000, loss, doubled, late, late == 0, false);
  }

  SimWorld simulated() {
    return world;
  }

  public PeerNetwork network() {
    return network;
  }

  RaftInvariants invariants() {
    return invariants;
  }

  public long now() {
    return world.now();
  }

  Random random() {
    return random;
  }

  void at(long nanos, Runnable action) {
    world.at(nanos, action);
  }

  public void unreliable(double loss, double doubled, double late) {
    network.setConditions(conditions(loss, doubled, late));
  }

  public void cut(PeerId from, PeerId to) {
    network.cut(from, to);
  }

  public void isolate(PeerId peer, Collection<PeerId> others) {
    for (PeerId other : others) {
      if (!other.equals(peer)) {
        cut(peer, other);
        cut(other, peer);
      }
    }
  }

  public void heal() {
    network.healAll();
  }

  /** Lets the next thing happen; false when nothing is left to happen before this time. */
  boolean step(long untilNanos) {
    boolean stepped = world.stepOnce(untilNanos);
    world
        .violation()
        .ifPresent(
            broken -> {
              throw new AssertionError(broken.toString());
            });
    return stepped;
  }

  public void runMillis(long millis) {
    long until = now() + millis * MILLI;
    boolean more = true;
    while (more) {
      more = step(until);
    }
  }

  /** Runs until the condition holds; false when it does not within this virtual time. */
  public boolean runUntil(BooleanSupplier condition, long millisMax) {
    long until = now() + millisMax * MILLI;
    while (!condition.getAsBoolean()) {
      if (!step(until)) {
        return condition.getAsBoolean();
      }
    }
    return true;
  }

  /** The given things in a random order. */
  <T> List<T> shuffled(Collection<T> things) {
    List<T> list = new ArrayList<>(things);
    Collections.shuffle(list, random);
    return list;
  }
}
