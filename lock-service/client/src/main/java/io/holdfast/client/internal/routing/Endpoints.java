package io.holdfast.client.internal.routing;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configured addresses and those of the members. <b>Every address gets its turn:</b> the next
 * one is that which was used longest ago.
 *
 * <p>The leader's address goes first once in each search. A learned address is followed by a
 * configured one: after a rollout, every member's name may be stale, while a configured load
 * balancer still leads to a peer.
 */
final class Endpoints {
  private static final int MEMBERS_MAX = 64;

  private final int offset;
  private final List<String> configured;
  private List<String> members = List.of();
  private List<String> all;

  /** The number of the last turn of each address. */
  private final Map<String, Long> turns = new HashMap<>();

  private long turn;
  private long turnBeforeSearch;
  private boolean dialedLearned;
  private boolean reachedLearned;

  /**
   * @param offset where to begin in each list, so that clients spread over the peers
   */
  Endpoints(List<String> configured, int offset) {
    this.offset = offset;
    this.configured = rotated(configured);
    this.all = this.configured;
  }

  private List<String> rotated(List<String> addresses) {
    List<String> copy = new ArrayList<>(addresses.stream().distinct().toList());
    Collections.rotate(copy, -offset);
    return copy;
  }

  List<String> all() {
    return all;
  }

  /** Replaces the addresses of the members. */
  void learn(List<String> addresses) {
    members = rotated(addresses.stream().limit(MEMBERS_MAX).toList());
    all = Stream.concat(configured.stream(), members.stream()).distinct().toList();
    turns.keySet().retainAll(all);
  }

  boolean isConfigured(String address) {
    return configured.contains(address);
  }

  /** Whether the address leads to one peer. Any other configured one may be a load balancer. */
  boolean isOfOnePeer(String address) {
    return members.contains(address) || !isConfigured(address);
  }

  /** Whether it is a learned address, and no such address has led to a peer so far. */
  boolean isUnproven(String address) {
    return !reachedLearned && !isConfigured(address);
  }

  /** How many times the search has dialed as many connections as there are addresses. */
  int rounds() {
    return (int) Math.min(Integer.MAX_VALUE, (turn - turnBeforeSearch) / all.size());
  }

  /** Whether the search has not dialed this address yet. */
  boolean isUntried(String address) {
    return turns.getOrDefault(address, 0L) <= turnBeforeSearch;
  }

  /**
   * The address to dial.
   *
   * @param free the addresses that may be dialed; at least one
   * @param leader the leader's address if it is among them and goes first, or null
   */
  String next(List<String> free, @Nullable String leader) {
    List<String> choice = free.stream().filter(this::isConfigured).toList();
    if (!dialedLearned || choice.isEmpty()) {
      choice = leader == null ? free : List.of(leader);
    }
    return Collections.min(choice, Comparator.comparing(it -> turns.getOrDefault(it, 0L)));
  }

  void dialed(String address) {
    turns.put(address, ++turn);
    dialedLearned = !isConfigured(address);
  }

  /** The connection in use goes to this address from now on. */
  void reached(String address) {
    turns.put(address, turn);
    reachedLearned |= !isConfigured(address);
    dialedLearned = false;
  }

  /** The search has ended. */
  void served() {
    turnBeforeSearch = turn;
  }
}
