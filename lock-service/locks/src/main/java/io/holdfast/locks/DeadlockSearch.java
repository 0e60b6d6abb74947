package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request that must wait would wait for ever. Nodes are the {@link Actor}s and
 * the requests without an actor. A node that waits releases nothing until it is granted. It needs
 * the requests before it in the queue, and the holders that exclude it: all of them for an
 * exclusive or shared request, and enough of them to free the permits for a semaphore.
 *
 * <p>Nodes that wait for nothing are free. Then, step by step, every node is free whose needs are
 * free. If the new request's node is not, the request closes a cycle, because no node was stuck
 * before it.
 *
 * <p>A cached hold belongs to no node, because its client gives it up when it is recalled. The
 * exception is a hold that a waiting request says its actor is using. A try that waits for a recall
 * ends by itself, so it needs nothing, and stands for nothing that is ahead of it.
 *
 * <p>No request needs a multi-lock that is ahead of it, because it can {@linkplain OvertakingPolicy
 * overtake} that. Either of the two may thus be granted first. If its actor has another wait, that
 * grant can close a cycle, which is not found.
 *
 * <p>The search looks at no more than {@link Rules#deadlockStepsMax} holders and queue entries, so
 * that one command has a bounded cost; it does not find a cycle that needs more, and the waits of
 * such a cycle end by their time limits.
 */
final class DeadlockSearch {
  private static final int ROOM_FOR_ALL = Integer.MAX_VALUE;

  /** A node: what it needs, and how the search for the cycle reached it. */
  private static final class Node {
    final SessionRecord session;
    final String owner;
    final List<Need> needs = new ArrayList<>(2);
    final List<Edge> neededBy = new ArrayList<>(2);
    boolean free;
    int needsUnmet;
    int place;
    long freedAt;
    @Nullable Node cameFrom;
    @Nullable LockRecord cameOver;

    Node(SessionRecord session, String owner) {
      this.session = session;
      this.owner = owner;
    }
  }

  /** The holders and requests that must go first at one lock. */
  private static final class Need {
    final Node node;
    final LockRecord lock;
    final int room;
    final List<Edge> edges = new ArrayList<>(2);
    long stuckPermits;

    Need(Node node, LockRecord lock, int room) {
      this.node = node;
      this.lock = lock;
      this.room = room;
    }

    void add(Node needed, int permits) {
      Edge edge = new Edge(this, needed, permits);
      edges.add(edge);
      needed.neededBy.add(edge);
      stuckPermits += permits;
    }

    boolean isMet() {
      return stuckPermits <= room;
    }
  }

  private record Edge(Need need, Node needed, int permits) {}

  private final Rules rules;
  private final long timedOutMillis;

  /** By actor, or by wait if it has none. */
  private final Map<Object, Node> nodes = new LinkedHashMap<>();

  private final Deque<Object> toExpand = new ArrayDeque<>();
  private int steps;

  /** The new request, which is not among the waits of its session yet, and its node. */
  private @Nullable AcquireRequest asking;

  private @Nullable Node askingNode;

  DeadlockSearch(Rules rules) {
    this(rules, 0);
  }

  /** A search as if all waits with a time limit of at most {@code timedOutMillis} had ended. */
  DeadlockSearch(Rules rules, long timedOutMillis) {
    this.timedOutMillis = timedOutMillis;
    this.rules = rules;
  }

  CommandResult.@Nullable Deadlock refusal(AcquireRequest acquire, @Nullable LockRecord[] locks) {
    Requester requester = acquire.requester();
    Actor actor = requester.session().actor(requester.actor());
    if (actor == null && acquire.using().isEmpty()) {
      // It holds nothing and stands in no queue, so no node needs it.
      return null;
    }
    Node start = node(actor == null ? new Actor() : actor, requester.session(), requester.owner());
    asking = acquire;
    askingNode = start;
    for (int at = 0; at < locks.length; at++) {
      LockRecord lock = locks[at];
      if (lock != null) {
        addNeeds(start, lock, lock.lastWaiter, acquire.mode(at));
      }
    }
    return search(start);
  }

  /** Whether a request that waits already is part of a cycle, as after a lowered limit. */
  static boolean isOnCycle(Wait wait, Rules rules) {
    DeadlockSearch search = new DeadlockSearch(rules);
    return search.search(search.node(wait)) != null;
  }

  private CommandResult.@Nullable Deadlock search(Node start) {
    while (!toExpand.isEmpty()) {
      expand(toExpand.remove());
      if (steps > rules.deadlockStepsMax()) {
        return null;
      }
    }
    return settle() && !start.free ? cycle(start) : null;
  }

  private Node node(Object key, SessionRecord session, String owner) {
    return nodes.computeIfAbsent(
        key,
        unknown -> {
          toExpand.add(key);
          return new Node(session, owner);
        });
  }

  private Node node(Wait wait) {
    Requester requester = wait.requester;
    Actor actor = requester.session().actor(requester.actor());
    return node(actor == null ? wait : actor, requester.session(), requester.owner());
  }

  private void expand(Object key) {
    Node node = nodes.get(key);
    if (key instanceof Actor actor) {
      steps += rules.countsWaitsOfWholeSession() ? node.session.waitCount() : actor.waitCount();
      if (steps <= rules.deadlockStepsMax()) {
        actor.waitsByPlace().forEach(wait -> addNeeds(node, wait));
      }
    } else {
      addNeeds(node, (Wait) key);
    }
  }

  private void addNeeds(Node node, Wait wait) {
    if (wait.trying || hasTimedOut(wait)) {
      return;
    }
    for (QueueEntry entry : wait.entries) {
      addNeeds(node, entry.lock, entry.previous, entry.mode);
    }
  }

  /**
   * What a request needs at a lock. Of those before it in the queue the last one is enough, because
   * that one needs the others; the holders are left out too if it needs all of them itself. That is
   * not so for a try, which is needed only because it may be granted.
   */
  private void addNeeds(Node node, LockRecord lock, @Nullable QueueEntry last, AcquireMode mode) {
    steps++;
    QueueEntry before = last;
    while (before != null && isLookedPast(before.wait) && steps++ <= rules.deadlockStepsMax()) {
      if (before.wait.trying) {
        addNeed(node, before);
      }
      before = before.previous;
    }
    if (before != null) {
      addNeed(node, before);
      if (before.mode.lockMode().isAlone()) {
        return;
      }
    }
    int room =
        switch (mode.lockMode()) {
          case EXCLUSIVE -> 0;
          case SHARED -> lock.fits(mode) ? ROOM_FOR_ALL : 0;
          case SEMAPHORE -> lock.semaphoreLimit - mode.permits();
        };
    if (lock.firstHold == null || room == ROOM_FOR_ALL) {
      return;
    }
    Need need = new Need(node, lock, room);
    for (Hold hold = lock.firstHold;
        hold != null && steps++ <= rules.deadlockStepsMax();
        hold = hold.nextOfLock) {
      Actor holder = hold.session.actor(hold.actor);
      if (holder != null) {
        // Other nodes wait for nothing, so they are free.
        need.add(node(holder, hold.session, hold.owner), Math.max(1, hold.mode.permits()));
      } else if (hold.cached) {
        addUsers(need, hold);
      }
    }
    node.needs.add(need);
  }

  private boolean isLookedPast(Wait ahead) {
    return ahead.trying
        ? rules.looksPastTries()
        : hasTimedOut(ahead) || (rules.overtakesMultiLocks() && ahead.canBeOvertaken());
  }

  private boolean hasTimedOut(Wait wait) {
    return wait.waitMillis > 0 && wait.waitMillis <= timedOutMillis;
  }

  private void addNeed(Node node, QueueEntry ahead) {
    Need need = new Need(node, ahead.lock, 0);
    need.add(node(ahead.wait), 1);
    node.needs.add(need);
  }

  /** Adds the nodes that use a cached hold while they wait. */
  private void addUsers(Need need, Hold hold) {
    HoldRef ref = hold.ref();
    if (asking != null
        && askingNode != null
        && askingNode.session == hold.session
        && asking.using().contains(ref)) {
      need.add(askingNode, 1);
    }
    steps += hold.session.waitCount();
    if (steps <= rules.deadlockStepsMax()) {
      for (Wait wait : hold.session.waitsByPlace()) {
        if (wait.using.contains(ref)) {
          need.add(node(wait), 1);
        }
      }
    }
  }

  /**
   * Frees every node that can be freed; false if that needs more passes than the rules allow. Each
   * node is freed once and each edge looked at once, in the order in which passes over all nodes,
   * the last found first, would free them.
   */
  private boolean settle() {
    PriorityQueue<Node> ready =
        new PriorityQueue<>(Comparator.comparingLong((Node node) -> node.freedAt));
    int place = nodes.size();
    for (Node node : nodes.values()) {
      node.place = --place;
      for (Need need : node.needs) {
        node.needsUnmet += need.isMet() ? 0 : 1;
      }
      if (node.needsUnmet == 0) {
        node.freedAt = node.place;
        ready.add(node);
      }
    }
    for (Node freed = ready.poll(); freed != null; freed = ready.poll()) {
      if (freed.freedAt / nodes.size() >= rules.deadlockPassesMax() - 1) {
        return false;
      }
      freed.free = true;
      for (Edge edge : freed.neededBy) {
        Need need = edge.need();
        boolean wasMet = need.isMet();
        need.stuckPermits -= edge.permits();
        if (!wasMet && need.isMet() && --need.node.needsUnmet == 0) {
          long pass = freed.freedAt / nodes.size() + (need.node.place > freed.place ? 0 : 1);
          need.node.freedAt = pass * nodes.size() + need.node.place;
          ready.add(need.node);
        }
      }
    }
    return true;
  }

  /** The shortest cycle of stuck nodes through the asking one, by breadth-first search. */
  private static CommandResult.@Nullable Deadlock cycle(Node start) {
    Deque<Node> toVisit = new ArrayDeque<>();
    toVisit.add(start);
    while (!toVisit.isEmpty()) {
      Node node = toVisit.remove();
      for (Need need : node.needs) {
        if (need.isMet()) {
          continue;
        }
        for (Edge edge : need.edges) {
          Node next = edge.needed();
          if (next == start) {
            return new CommandResult.Deadlock(links(start, node, need.lock));
          }
          if (!next.free && next.cameOver == null) {
            next.cameFrom = node;
            next.cameOver = need.lock;
            toVisit.add(next);
          }
        }
      }
    }
    return null;
  }

  private static List<CommandResult.WaitLink> links(Node start, Node last, LockRecord lastLock) {
    List<CommandResult.WaitLink> links = new ArrayList<>();
    Node node = last;
    LockRecord lock = lastLock;
    while (node != null && lock != null) {
      links.add(new CommandResult.WaitLink(node.session.id, node.owner, lock.name));
      lock = node.cameOver;
      node = node == start ? null : node.cameFrom;
    }
    Collections.reverse(links);
    return links.size() <= CommandResult.CYCLE_MAX
        ? links
        : links.subList(0, CommandResult.CYCLE_MAX);
  }
}
