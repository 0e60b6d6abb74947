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
 * <p>A learned address that fails is followed by a configured one. After a rollout, every member's
 * name may be stale and cost a timeout, while a configured load balancer still leads to a peer.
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
  private int next = -1;
  private int nextConfigured;
  private boolean learnedFailed;
  private @Nullable LeaderHint leader;

  Endpoints(List<String> configured) {
    this.configured = configured;
    this.all = configured;
  }

  int size() {
    return all.size();
  }

  /** The current addresses of the members. */
  void learn(List<String> members) {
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

  /** Forgets all that was learned from a cluster, and tries this configured address next. */
  void startOverAt(String address) {
    all = configured;
    next = configured.indexOf(address);
    leader = null;
    learnedFailed = false;
    avoidedUntil.clear();
    hintAvoidedUntil.clear();
  }

  void leader(@Nullable LeaderHint hint) {
    leader = hint;
  }

  @Nullable LeaderHint leader() {
    return leader;
  }

  /** Avoids an address for a while, unless there is no other. */
  void avoid(String address, long nowNanos, long nanos) {
    learnedFailed = !isConfigured(address);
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

  void reached(String address) {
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

  /** The next address to try; the first one is random, so that clients spread over the peers. */
  String next(long nowNanos, RandomGenerator random) {
    if (next < 0) {
      next = random.nextInt(configured.size());
    }
    if (leader != null && !isHintAvoided(leader.clientAddress(), nowNanos)) {
      String address = leader.clientAddress();
      leader = null;
      return address;
    }
    for (int tried = 0; learnedFailed && tried < configured.size(); tried++) {
      String address = nextConfigured();
      if (!isIn(avoidedUntil, address, nowNanos)) {
        return address;
      }
    }
    for (int tried = 0; tried < all.size(); tried++) {
      String address = rotate();
      if (!isIn(avoidedUntil, address, nowNanos)) {
        return address;
      }
    }
    return rotate();
  }

  /** The next configured address in turn, even if it is avoided. */
  String nextConfigured() {
    nextConfigured = (nextConfigured + 1) % configured.size();
    return configured.get(nextConfigured);
  }

  /** The next address in turn that is not the given one; null if there is none. */
  @Nullable String nextExcept(String excluded) {
    for (int tried = 0; tried < all.size(); tried++) {
      String address = rotate();
      if (!address.equals(excluded)) {
        return address;
      }
    }
    return null;
  }

  private String rotate() {
    String address = all.get(next % all.size());
    next = (next + 1) % all.size();
    return address;
  }
}
