package io.holdfast.chaos.sim.checks;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.locks.command.Command;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts when a timer of the peers decides an outcome, as far as the log and the messages show it.
 * The nightly test requires a rate of each.
 */
final class TimerPaths implements Ledger.Listener, ClientNetwork.Tap, PeerNetwork.Watcher {
  private static final long MILLI = 1_000_000;

  /** A little less than the minute after which a client asks for the members again. */
  private static final long MEMBERS_NANOS = 55_000 * MILLI;

  private final SimWorld world;
  private final Cluster cluster;
  private final Timing timing;
  private final PeerServiceSettings.Times times;
  private final Link[][] links;

  /** When each peer last heard from a leader, by its number. */
  private final long[] ledNanos;

  /** Each client's latest request for the members. */
  private final Map<Integer, ClientNetwork.Exchange> askedForMembers = new HashMap<>();

  /** What one peer last sent to another. */
  private static final class Link {
    private Message.@Nullable Heartbeat heartbeat;
    private long heartbeatNanos;
    private int leaderLife;
    private Message.@Nullable AppendEntries append;
    private long appendNanos;
    private Message.@Nullable InstallSnapshot chunk;
    private long question;
    private long transferTerm = -1;
    private long transferNanos;
  }

  private TimerPaths(SimWorld world, Cluster cluster, Plan plan) {
    this.world = world;
    this.cluster = cluster;
    timing = plan.node().timing();
    times = PeerServiceSettings.Times.forElectionTimeout(timing.electionTimeoutMaxMillis());
    int size = plan.identities() + 1;
    ledNanos = new long[size];
    links =
        Stream.generate(() -> Stream.generate(Link::new).limit(size).toArray(Link[]::new))
            .limit(size)
            .toArray(Link[][]::new);
  }

  static void follow(SimWorld world, Cluster cluster, Plan plan) {
    TimerPaths paths = new TimerPaths(world, cluster, plan);
    cluster.ledger().listen(paths);
    cluster.clientNetwork().tap(paths);
    cluster.network().watch(paths);
  }

  private void markIf(boolean decided, String timer) {
    if (decided) {
      world.coverage().mark("timer: " + timer);
    }
  }

  @Override
  public void arrived(PeerId from, PeerId to, Message message) {
    if (message instanceof Message.Heartbeat || message instanceof Message.AppendEntries) {
      ledNanos[to.value()] = world.now();
    }
  }

  @Override
  public void leaving(PeerId from, PeerId to, Message message) {
    Link link = links[from.value()][to.value()];
    if (message instanceof Message.Heartbeat heartbeat) {
      heartbeat(from, link, heartbeat);
    } else if (message instanceof Message.AppendEntries append) {
      Message.AppendEntries last = link.append;
      markIf(
          last != null
              && last.term() == append.term()
              && last.previous().equals(append.previous())
              && !last.entries().isEmpty()
              && world.now() - link.appendNanos >= timing.heartbeatNanos(),
          "entries sent again");
      link.append = append;
      link.appendNanos = world.now();
    } else if (message instanceof Message.InstallSnapshot chunk) {
      Message.InstallSnapshot last = link.chunk;
      markIf(
          last != null
              && last.snapshot().equals(chunk.snapshot())
              && last.offset() >= chunk.offset(),
          "snapshot chunk sent again");
      link.chunk = chunk;
    } else if (message instanceof Message.PreVoteRequest) {
      campaign(from, link, message.term());
    } else if (message instanceof Message.FoundingRequest request) {
      markIf(
          link.question == request.question() && !cluster.invariants().hasBegun(),
          "bootstrap request sent again");
      link.question = request.question();
    } else if (message instanceof Message.TimeoutNow) {
      link.transferTerm = message.term();
      link.transferNanos = world.now();
    }
  }

  private void heartbeat(PeerId leader, Link link, Message.Heartbeat heartbeat) {
    Message.Heartbeat last = link.heartbeat;
    if (last == null || last.term() != heartbeat.term()) {
      link.leaderLife = life(leader);
    } else {
      boolean isPeriodic = world.now() - link.heartbeatNanos >= timing.heartbeatNanos();
      markIf(isPeriodic, "heartbeat");
      markIf(heartbeat.round() == Message.Heartbeat.COMMIT_NOTICE, "commit notification");
    }
    if (link.transferTerm == heartbeat.term()
        && world.now() - link.transferNanos > timing.electionTimeoutMaxNanos()) {
      markIf(true, "transfer given up");
      link.transferTerm = -1;
    }
    link.heartbeat = heartbeat;
    link.heartbeatNanos = world.now();
  }

  private void campaign(PeerId peer, Link link, long term) {
    Message.Heartbeat led = link.heartbeat;
    link.heartbeat = null;
    if (led != null && led.term() == term && link.leaderLife == life(peer)) {
      markIf(true, "leader without a quorum steps down");
    } else if (ledNanos[peer.value()] > 0) {
      // Half, because a clock may be fast.
      boolean early = world.now() - ledNanos[peer.value()] < timing.electionTimeoutMinNanos() / 2;
      markIf(true, early ? "campaign after a closed connection" : "election timeout");
    }
  }

  private int life(PeerId id) {
    return cluster.peers().stream()
        .filter(it -> it.id().equals(id))
        .mapToInt(ServicePeer::lives)
        .sum();
  }

  @Override
  public void applied(Ledger.Entry entry) {
    markIf(entry.command() instanceof Command.ExpireSessions, "session expired");
    markIf(entry.command() instanceof Command.RecordTime, "time recorded");
  }

  @Override
  public void ended(Ledger.Stake stake, Ledger.Entry entry) {
    markIf(
        !stake.isHold() && stake.asked.waitMillis() == 0 && TimedEnds.isTimeout(entry, stake),
        "try ends its wait for a recall");
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    if (exchange.request() instanceof Request.Cluster) {
      ClientNetwork.Exchange last = askedForMembers.put(exchange.client().number(), exchange);
      markIf(
          last != null
              && last.connection().equals(exchange.connection())
              && exchange.sentNanos() - last.sentNanos() >= MEMBERS_NANOS,
          "client asks for the members again");
    }
  }

  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    if (reply instanceof Reply.Failed failed) {
      long millis = (world.now() - exchange.sentNanos()) / MILLI;
      markIf(
          failed.error() == ErrorCode.NO_LEADER && millis >= times.holdMillis(),
          "no leader in time");
      if (Reply.Failed.TIMEOUT.equals(failed.reason())) {
        markIf(
            true,
            millis >= times.answerMillis()
                ? "no response in time"
                : "no response of the former leader");
      }
      markIf(Reply.Failed.DISK_STALLED.equals(failed.reason()), "disk stalled");
    }
  }

  @Override
  public void pushed(Event event) {
    markIf(
        event instanceof Event.GoingAway
            && cluster.peers().stream()
                .noneMatch(it -> it.isStopping() || it.degraded().isPresent()),
        "stalled peer sends clients away");
  }
}
