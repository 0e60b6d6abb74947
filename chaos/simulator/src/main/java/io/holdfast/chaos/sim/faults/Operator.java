package io.holdfast.chaos.sim.faults;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.driver.MembershipCallback;
import io.holdfast.raft.driver.ProposalFailure;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members while clients run. Mostly it acts like an operator: it asks any peer that
 * answers, and repeats the request until the answer is certain or its patience ends. It asks the
 * leader itself for changes of several steps, and for changes that the leader cannot complete
 * because it is cut off or crashes at that moment.
 */
final class Operator {
  /** Members at most; more make the runs slow and show nothing new. */
  private static final int MEMBERS_MAX = 7;

  static final long PATIENCE_NANOS = 4_000_000_000L;
  private static final long ANSWER_NANOS_MAX = 1_000_000_000L;
  private static final int PAUSE_NANOS_MAX = 250_000_000;

  /** Links and running peers may delay a request without an answer for this long. */
  private static final long LATE_NANOS_MAX = 10_000_000_000L;

  private final SimWorld world;
  private final Cluster cluster;
  private final DirectClient client = new DirectClient("");
  private final Map<Long, Task> open = new HashMap<>();
  private final Set<Long> uncertain = new HashSet<>();
  private final Map<Long, MembershipChange> proposed = new HashMap<>();
  private final Map<Task, Success> successes = new HashMap<>();
  private long lastMessage;
  private long restsUntilNanos;

  /** A request that is repeated until it succeeded, and what comes then. */
  private record Task(Request request, Random choices, long untilNanos, Runnable then) {}

  private record Leadership(PeerId leader, long term) {}

  private record Success(Leadership leadership, long nanos) {}

  Operator(SimWorld world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
  }

  /** Asks for nothing during this time. */
  void rest(long nanos) {
    restsUntilNanos = world.now() + nanos;
  }

  /** Whether no change is under way that could still take effect. */
  boolean isAtRest() {
    return uncertain.isEmpty();
  }

  /**
   * What a configuration may turn into by the changes that were asked of a leader itself and have
   * no certain outcome yet. Such a change can replace any number of voters at once.
   */
  List<Configuration> mayFollow(Configuration now) {
    proposed.keySet().retainAll(uncertain);
    List<Configuration> next = new ArrayList<>();
    for (MembershipChange change : proposed.values()) {
      try {
        next.add(change.applyTo(now.isJoint() ? now.leaveJoint() : now));
      } catch (IllegalArgumentException refused) {
        // A leader with this configuration refuses the change too.
      }
    }
    return next;
  }

  /** Draws a change of the current members, and begins it. */
  void change(Random choices, long lastsNanos) {
    if (world.now() < restsUntilNanos) {
      return;
    }
    Configuration now = cluster.configuration();
    Optional<ServicePeer> leader = cluster.leader();
    int kind = choices.nextInt(12);
    if (kind < 3) {
      bring(choices, now, false);
    } else if (kind == 3) {
      stage(choices, now);
    } else if (kind == 4) {
      promote(choices, now);
    } else if (kind == 5) {
      remove(choices, any(now.members().keySet(), choices), lastsNanos);
    } else if (kind == 6 && leader.isPresent()) {
      remove(choices, leader.get().id(), lastsNanos);
    } else if (kind == 7) {
      PeerId voter = any(now.voters(), choices);
      ask(new Request.DemoteMember(voter.toString()), choices, () -> {});
    } else if (kind == 8) {
      bring(choices, now, true);
    } else if (kind == 9) {
      leader.ifPresent(host -> propose(host, several(choices, now)));
    } else {
      leader.ifPresent(host -> interrupt(host, choices, now, lastsNanos));
    }
  }

  private static PeerId any(Collection<PeerId> peers, Random choices) {
    return new ArrayList<>(peers).get(choices.nextInt(peers.size()));
  }

  private @Nullable Member newcomer(Configuration now) {
    return now.members().size() < MEMBERS_MAX ? cluster.newcomer(now).orElse(null) : null;
  }

  /** A new peer comes as a learner and is promoted, in place of a voter or besides all of them. */
  private void bring(Random choices, Configuration now, boolean replaces) {
    Member member = newcomer(now);
    if (member == null) {
      promote(choices, now);
      return;
    }
    String name = member.id().toString();
    Request add = new Request.AddMember(name, member.peerAddress(), member.clientAddress());
    Runnable next =
        replaces
            ? () -> replace(member.id(), choices)
            : () -> ask(new Request.PromoteMember(name), choices, () -> {});
    ask(add, choices, choices.nextInt(5) == 0 ? () -> {} : next);
  }

  private void replace(PeerId newcomer, Random choices) {
    Optional<ServicePeer> leader = cluster.leader();
    if (leader.isPresent()) {
      PeerId gone = any(cluster.configuration().voters(), choices);
      propose(leader.get(), MembershipChange.promote(newcomer).and(MembershipChange.remove(gone)));
    }
  }

  /** A new peer is promoted by the leader as soon as it has caught up. */
  private void stage(Random choices, Configuration now) {
    Optional<ServicePeer> leader = cluster.leader();
    Member member = leader.isPresent() ? newcomer(now) : null;
    if (member == null) {
      promote(choices, now);
    } else {
      propose(leader.get(), MembershipChange.addVoter(member));
    }
  }

  private void promote(Random choices, Configuration now) {
    if (!now.learners().isEmpty()) {
      PeerId learner = any(now.learners(), choices);
      ask(new Request.PromoteMember(learner.toString()), choices, () -> {});
    }
  }

  /** A removed peer is shut down some time later, or goes on running. */
  private void remove(Random choices, PeerId gone, long lastsNanos) {
    boolean shutDown = choices.nextBoolean();
    ask(
        new Request.RemoveMember(gone.toString()),
        choices,
        () -> {
          if (shutDown) {
            cluster.later(lastsNanos, () -> cluster.shutDown(gone));
          }
        });
  }

  /** A change of several steps: learners are added, voters leave or lose their vote. */
  private static MembershipChange several(Random choices, Configuration now) {
    PeerId stays = any(now.voters(), choices);
    List<MembershipChange.Step> steps = new ArrayList<>();
    for (PeerId peer : now.members().keySet()) {
      if (!peer.equals(stays) && choices.nextInt(3) > 0) {
        steps.add(
            now.learners().contains(peer)
                ? new MembershipChange.Promote(peer)
                : choices.nextInt(3) == 0
                    ? new MembershipChange.Remove(peer)
                    : new MembershipChange.Demote(peer));
      }
    }
    return steps.isEmpty() ? MembershipChange.restage(stays) : new MembershipChange(steps);
  }

  /** The leader accepts a change and is cut off or crashes before all peers know of it. */
  private void interrupt(ServicePeer leader, Random choices, Configuration now, long lastsNanos) {
    if (!now.learners().isEmpty() && choices.nextBoolean()) {
      leaveToLearners(leader, now, lastsNanos);
    } else if (choices.nextBoolean()) {
      cluster.cutOff(leader);
      cluster.later(lastsNanos, cluster::healLinks);
    } else {
      cluster.later(
          choices.nextInt(3_000_000),
          () -> {
            cluster.crash(leader);
            cluster.later(lastsNanos, () -> cluster.restart(leader));
          });
    }
    propose(leader, several(choices, now));
  }

  /** Only peers without a vote hear the leader. */
  private void leaveToLearners(ServicePeer leader, Configuration now, long lastsNanos) {
    for (ServicePeer other : cluster.peers()) {
      if (other != leader && !now.isLearner(other.id())) {
        cluster.network().cut(leader.id(), other.id());
        cluster.network().cut(other.id(), leader.id());
      }
    }
    cluster.later(4 * lastsNanos, cluster::healLinks);
  }

  private void propose(ServicePeer leader, MembershipChange change) {
    world.note("operator", () -> "asks " + leader.id() + " for " + change.steps());
    long id = begin();
    proposed.put(id, change);
    boolean taken =
        leader.node().execute(() -> leader.node().changeMembership(change, new Outcome(id)));
    if (!taken) {
      uncertain.remove(id);
    }
  }

  /** A number for a request whose outcome is not known, until it is or time has made it certain. */
  private long begin() {
    long id = ++lastMessage;
    uncertain.add(id);
    world.after(LATE_NANOS_MAX, () -> expire(id));
    return id;
  }

  /** A paused peer may hold the request, and executes or forwards it when it resumes. */
  private void expire(long id) {
    long sinceNanos = world.now() - LATE_NANOS_MAX;
    if (uncertain.contains(id)
        && cluster.peers().stream().anyMatch(peer -> peer.pausedUntilNanos() > sinceNanos)) {
      world.after(ANSWER_NANOS_MAX, () -> expire(id));
    } else {
      uncertain.remove(id);
    }
  }

  void ask(Request request, Random choices, Runnable then) {
    send(new Task(request, choices, world.now() + PATIENCE_NANOS, then));
  }

  private void send(Task task) {
    if (cluster.isHealing() || world.now() > task.untilNanos()) {
      return;
    }
    List<ServicePeer> peers = cluster.peers();
    ServicePeer to = peers.get(task.choices().nextInt(peers.size()));
    if (!to.isUp() || world.now() < restsUntilNanos) {
      again(task);
      return;
    }
    world.note("operator", () -> "asks " + to.id() + " for " + task.request());
    long id = begin();
    open.put(id, task);
    Optional<Leadership> direct = leadership().filter(it -> it.leader().equals(to.id()));
    Consumer<Reply> then =
        reply -> {
          direct.ifPresent(it -> checkReported(task, it, reply));
          answered(id, reply);
        };
    if (client.send(to, task.request(), then)) {
      world.after(
          ANSWER_NANOS_MAX,
          () -> {
            if (open.remove(id) != null) {
              send(task);
            }
          });
    } else {
      open.remove(id);
      uncertain.remove(id);
      again(task);
    }
  }

  private Optional<Leadership> leadership() {
    return cluster.leader().map(it -> new Leadership(it.id(), it.core().currentTerm()));
  }

  /** A leader knows the outcome of a change that it began and completed in its present term. */
  private void checkReported(Task task, Leadership asked, Reply reply) {
    Success retry = successes.get(task);
    if (reply instanceof Reply.Failed failed
        && failed.error() == ErrorCode.OUTCOME_UNKNOWN
        && retry != null
        && retry.leadership().equals(asked)
        && world.now() - retry.nanos() > ANSWER_NANOS_MAX
        && leadership().equals(Optional.of(asked))) {
      world.violate("progress", asked + " completed " + task.request() + ", but responds " + reply);
    }
  }

  private void again(Task task) {
    world.after(task.choices().nextInt(PAUSE_NANOS_MAX), () -> send(task));
  }

  private void answered(long id, Reply reply) {
    world.note("operator", () -> "receives " + reply);
    boolean failed = reply instanceof Reply.Failed;
    if (!failed || ((Reply.Failed) reply).error() != ErrorCode.OUTCOME_UNKNOWN) {
      uncertain.remove(id);
    }
    Task task = open.remove(id);
    if (task == null) {
      return;
    }
    if (failed) {
      again(task);
    } else {
      leadership().ifPresent(it -> successes.put(task, new Success(it, world.now())));
      task.then().run();
    }
  }

  /** How a change ended that was asked of the leader itself. */
  private final class Outcome implements MembershipCallback {
    private final long id;

    private Outcome(long id) {
      this.id = id;
    }

    @Override
    public void changed(Configuration configuration) {
      world.note("operator", () -> "sees the members change to " + configuration.voters());
      uncertain.remove(id);
    }

    @Override
    public void failed(ProposalFailure why) {
      world.note("operator", () -> "receives " + why);
      if (why.isDefinite()) {
        uncertain.remove(id);
      }
    }
  }
}
