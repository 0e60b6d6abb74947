package io.holdfast.chaos.sim;

import io.holdfast.api.Holder;
import io.holdfast.locks.Command;
import io.holdfast.locks.CommandCodec;
import io.holdfast.locks.CommandResult;
import io.holdfast.locks.LockName;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.LockView;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The truth about the locks, by the log: the first result of each entry, the holds that it began
 * and ended, and the digests of the state. All other peers are compared with it.
 */
final class LockTruth {
  private static final int DIGEST_EVERY = 64;
  private static final int CHECK_EVERY = 16;
  private static final int SNAPSHOT_EVERY = 32;

  /** Learns of holds when the first peer applies the entry. */
  interface Listener {
    void granted(LockName lock, Holder holder, long index);

    /**
     * A hold ended.
     *
     * @param byRelease whether by its holder's own request
     */
    void freed(LockName lock, Holder holder, long index, boolean byRelease);
  }

  private final SimWorld world;
  private final List<LockName> names = new ArrayList<>();
  private final Map<LockName, Map<Long, Holder>> holds = new TreeMap<>();
  private final Map<LockName, Long> lastTokens = new HashMap<>();
  private final Map<Long, CommandResult> results = new HashMap<>();
  private final Map<Long, String> digests = new HashMap<>();
  private final List<Listener> listeners = new ArrayList<>();
  private final QueueOrder order;
  private final Ledger ledger;
  private final SnapshotCheck snapshots;
  private final Set<LockName> unrecorded = new HashSet<>();
  private final List<Consumer<List<Long>>> expiryListeners = new ArrayList<>();
  private long appliedIndex;
  private int level;
  private long tokenMax;
  private long sparseness = 1;

  LockTruth(SimWorld world) {
    this.world = world;
    this.order = new QueueOrder(world);
    this.ledger = new Ledger(world);
    this.snapshots = new SnapshotCheck(world);
  }

  /** Follows a lock. */
  void follow(String name) {
    names.add(LockName.of(name));
  }

  /** Follows a lock that has no history: only the ledger learns of it, and no listener. */
  void followInLedger(String name) {
    follow(name);
    unrecorded.add(LockName.of(name));
  }

  boolean follows(LockName name) {
    return names.contains(name);
  }

  Ledger ledger() {
    return ledger;
  }

  void listen(Listener listener) {
    listeners.add(listener);
  }

  /** A lock and one of its holders. */
  record Held(LockName lock, Holder holder) {}

  /** One of the holds that the log knows of, if there are any. */
  Optional<Held> anyHold(RandomGenerator random) {
    List<Held> held = new ArrayList<>();
    holds.forEach(
        (lock, holders) -> holders.values().forEach(holder -> held.add(new Held(lock, holder))));
    return held.isEmpty() ? Optional.empty() : Optional.of(held.get(random.nextInt(held.size())));
  }

  /** Learns of sessions when the first peer applies their expiry. */
  void onExpiry(Consumer<List<Long>> listener) {
    expiryListeners.add(listener);
  }

  /** Checks and compares whole states less often, because that takes time linear in their size. */
  void expectLargeState() {
    sparseness = 16;
  }

  /** The highest token that a followed lock was granted with. */
  long tokenMax() {
    return tokenMax;
  }

  long appliedIndex() {
    return appliedIndex;
  }

  /** The feature level in force after the last entry that any peer applied. */
  int level() {
    return level;
  }

  void applied(ServicePeer peer, EntryId id, CommandResult result, byte @Nullable [] command) {
    long index = id.index();
    CommandResult known = results.putIfAbsent(index, result);
    if (known != null && !known.equals(result)) {
      world.violate(
          "I7", peer.id() + " got " + result + " from entry " + id + ", another got " + known);
    }
    if (index > appliedIndex) {
      appliedIndex = index;
      level = peer.machine().level();
      world.mix(index * 31 + id.term());
      lookAtLocks(peer.machine(), id, result, command);
      if (command != null) {
        snapshots.applied(peer.machine(), id, command, result, SNAPSHOT_EVERY * sparseness);
      }
      if (result instanceof CommandResult.SessionsExpired expired) {
        expiryListeners.forEach(listener -> listener.accept(expired.sessions()));
      }
      if (index % (CHECK_EVERY * sparseness) == 0) {
        checkMachine(peer);
      }
    }
    if (index % (DIGEST_EVERY * sparseness) == 0) {
      compareDigest(peer, index);
    }
  }

  private void checkMachine(ServicePeer peer) {
    try {
      peer.machine().checkInvariants();
    } catch (IllegalStateException broken) {
      world.violate("I16", peer.id() + " has an inconsistent lock state: " + broken.getMessage());
    }
  }

  void restored(ServicePeer peer, EntryId last) {
    if (peer.image().newestSnapshot().filter(LockTruth::hasSeveralChunks).isPresent()) {
      world.coverage().mark("snapshot: several production chunks loaded");
    }
    compareDigest(peer, last.index());
  }

  private static boolean hasSeveralChunks(SnapshotDescriptor snapshot) {
    return snapshot.id().sizeBytes() > 2L * SnapshotPolicy.DEFAULT.chunkBytes();
  }

  private void compareDigest(ServicePeer peer, long index) {
    String digest = peer.machine().stateDigest();
    String known = digests.putIfAbsent(index, digest);
    if (known != null && !known.equals(digest)) {
      world.violate(
          "I15", peer.id() + " has a different state than other peers after entry " + index);
    }
  }

  private void lookAtLocks(
      LockStateMachine machine, EntryId id, CommandResult result, byte @Nullable [] payload) {
    Command command = payload == null ? null : CommandCodec.decode(payload);
    List<LockView> changed = new ArrayList<>();
    for (LockName name : names) {
      Optional<LockView> view = machine.lock(name);
      if (view.isPresent() && view.get().changedAt() == id.index()) {
        changed.add(view.get());
        boolean byRelease = command instanceof Command.Release it && it.lock().equals(name);
        compare(view.get(), id.index(), byRelease);
      }
    }
    if (command != null) {
      ledger.applied(new Ledger.Entry(id, command, result), changed);
    }
  }

  private void compare(LockView view, long index, boolean byRelease) {
    Map<Long, Holder> before = holds.computeIfAbsent(view.name(), none -> new TreeMap<>());
    List<Listener> told = unrecorded.contains(view.name()) ? List.of() : listeners;
    Map<Long, Holder> after = new TreeMap<>();
    view.holders().forEach(holder -> after.put(holder.token().value(), holder));
    for (Holder holder : List.copyOf(before.values())) {
      if (!after.containsKey(holder.token().value())) {
        before.remove(holder.token().value());
        told.forEach(it -> it.freed(view.name(), holder, index, byRelease));
      }
    }
    for (Holder holder : after.values()) {
      if (before.putIfAbsent(holder.token().value(), holder) == null) {
        checkToken(view.name(), holder);
        order.granted(view, holder);
        told.forEach(it -> it.granted(view.name(), holder, index));
      }
    }
    order.noted(view);
    checkHolders(view);
  }

  private void checkToken(LockName name, Holder holder) {
    tokenMax = Math.max(tokenMax, holder.token().value());
    Long last = lastTokens.put(name, holder.token().value());
    if (last != null && last >= holder.token().value()) {
      world.violate("I16", name + " was granted with token " + holder.token() + " after " + last);
    }
  }

  private void checkHolders(LockView view) {
    int used = 0;
    boolean alone = false;
    for (Holder holder : view.holders()) {
      alone |= holder.mode().lockMode().isAlone();
      used += holder.mode().permits();
    }
    // A lowered limit leaves more permits out, but allows no grant.
    boolean granted = view.holders().stream().anyMatch(it -> it.grantedAt() == view.changedAt());
    if ((alone && view.holderCount() > 1) || (granted && used > view.semaphoreLimit())) {
      world.violate("I16", view.name() + " has conflicting holders: " + view.holders());
    }
  }
}
