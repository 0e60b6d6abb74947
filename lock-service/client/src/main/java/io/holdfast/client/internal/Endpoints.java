package io.holdfast.client.internal;

import io.holdfast.api.LeaderHint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next address: the leader if it is known and reachable, otherwise the next one of the
 * list. The list begins with the configured addresses, and the cluster's own follow. So a client
 * goes on even after every peer it began with was replaced.
 *
 * <p>A learned address is followed by a configured one, until a line is in use. After a rollout,
 * every member's name may be stale, while a configured load balancer still leads to a peer. Only a
 * configured address gets several lines at once, because it may lead to several peers.
 */
final class Endpoints {
  /** The bound on addresses that are remembered as unreachable, and on learned ones. */
  private static final int ADDRESSES_MAX = 64;

  private final List<String> configured;
  private final Map<String, Long> avoidedUntil = new HashMap<>();

  /**
   * Separate from the others: one failed move to a peer must not exclude it, because it may be the
   * last one.
   */
  private final Map<String, Long> hintAvoidedUntil = new HashMap<>();

  private List<String> all;
  private List<String> members = List.of();
  private int next = -1;
  private int nextConfigured;
  private boolean triedLearned;
  private boolean reachedLearned;
  private @Nullable LeaderHint leader;

  Endpoints(List<String> configured) {
    this.configured = configured;
    this.all = configured;
  }

  int size() {
    return all.size();
  }

  List<String> all() {
    return all;
  }

  /** The current addresses of the members. */
  void learn(List<String> members) {
    this.members = members.isEmpty() ? this.members : members;
    if (members.isEmpty() || (all.size() > configured.size() && all.containsAll(members))) {
      return;
    }
    Set<String> known = new LinkedHashSet<>(configured);
    members.stream().limit(ADDRESSES_MAX).forEach(known::add);
    all = new ArrayList<>(known);
  }

  boolean isConfigured(String address) {
    return configured.contains(address);
  }

  /** Whether the addresses certainly lead to two peers. Any other may be a balancer or an alias. */
  boolean areOfTwoMembers(String one, String other) {
    return !one.equals(other) && members.contains(one) && members.contains(other);
  }

  /** Forgets all that was learned from a cluster, and tries this configured address next. */
  void startOverAt(String address) {
    all = configured;
    next = configured.indexOf(address);
    members = List.of();
    leader = null;
    triedLearned = false;
    avoidedUntil.clear();
    hintAvoidedUntil.clear();
  }

  void leader(@Nullable LeaderHint hint) {
    leader = hint;
  }

  /**
   * Avoids an address for a while, unless there is no other.
   *
   * @param peer the peer there, which a hint may name by another address
   */
  void avoid(String address, String peer, long nowNanos, long nanos) {
    if (leader != null && leader.peer().equals(peer)) {
      leader = null;
    }
    put(avoidedUntil, address, nowNanos + nanos);
  }

  /** Ignores hints to this address for a while. */
  void avoidHint(String address, long nowNanos, long nanos) {
    put(hintAvoidedUntil, address, nowNanos + nanos);
  }

  private void put(Map<String, Long> avoided, String address, long untilNanos) {
    if (leader != null && leader.clientAddress().equals(address)) {
      leader = null;
    }
    if (avoided.size() == ADDRESSES_MAX) {
      avoided.clear();
    }
    avoided.put(address, untilNanos);
  }

  /** Whether it is a learned address, and no such address has led to a peer so far. */
  boolean isUnproven(String address) {
    return !reachedLearned && !isConfigured(address);
  }

  void reached(String address) {
    reachedLearned |= !isConfigured(address);
    triedLearned = false;
    avoidedUntil.remove(address);
    hintAvoidedUntil.remove(address);
  }

  /** Whether to ignore a hint to this address now. */
  boolean isHintAvoided(String address, long nowNanos) {
    return isIn(avoidedUntil, address, nowNanos) || isIn(hintAvoidedUntil, address, nowNanos);
  }

  private static boolean isIn(Map<String, Long> avoided, String address, long nowNanos) {
    Long until = avoided.get(address);
    return until != null && nowNanos - until < 0;
  }

  /**
   * The next address to try; the first one is random, so that clients spread over the peers.
   *
   * @param busy the addresses that have a line
   */
  String next(List<String> busy, long nowNanos, RandomGenerator random) {
    if (next < 0) {
      next = random.nextInt(configured.size());
    }
    return triedLearned ? nextConfigured(busy, nowNanos) : nextOfAll(busy, nowNanos);
  }

  void tried(String address) {
    triedLearned = !isConfigured(address);
  }

  private String nextOfAll(List<String> busy, long nowNanos) {
    String hinted = leader == null ? null : leader.clientAddress();
    leader = null;
    if (hinted != null && !busy.contains(hinted) && !isHintAvoided(hinted, nowNanos)) {
      return hinted;
    }
    String best = rotate();
    for (int tried = 1; tried < all.size() && rank(best, busy, nowNanos) > 0; tried++) {
      String address = rotate();
      best = rank(address, busy, nowNanos) < rank(best, busy, nowNanos) ? address : best;
    }
    next = all.indexOf(best) + 1;
    return best;
  }

  private String nextConfigured(List<String> busy, long nowNanos) {
    int best = (nextConfigured + 1) % configured.size();
    for (int tried = 2; tried <= configured.size(); tried++) {
      int index = (nextConfigured + tried) % configured.size();
      if (rank(configured.get(index), busy, nowNanos)
          < rank(configured.get(best), busy, nowNanos)) {
        best = index;
      }
    }
    nextConfigured = best;
    return configured.get(best);
  }

  /** The lower, the more promising. A learned address that has a line ranks below every other. */
  private int rank(String address, List<String> busy, long nowNanos) {
    if (busy.contains(address) && !isConfigured(address)) {
      return 2;
    }
    return busy.contains(address) || isIn(avoidedUntil, address, nowNanos) ? 1 : 0;
  }

  private String rotate() {
    String address = all.get(next % all.size());
    next = (next + 1) % all.size();
    return address;
  }
}
