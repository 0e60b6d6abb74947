package io.holdfast.chaos.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.Links;
import io.holdfast.chaos.cluster.Links.Link;
import io.holdfast.chaos.processes.ProcessCluster;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;

/** The ways in which one peer fails. Those that need a restart come last, which saves one. */
enum Fault {
  /** SIGSTOP. */
  PAUSE,
  /** Nothing passes between it and the other peers. Clients still reach it. */
  CUT_OFF,
  /** It receives nothing from the other peers. */
  CUT_INBOUND,
  /** The other peers receive nothing from it. */
  CUT_OUTBOUND,
  /** No fsync returns. */
  HUNG_DISK,
  /** SIGTERM. */
  STOP,
  /** SIGKILL. */
  KILL;

  /** A step that may fail. */
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  /**
   * A fault in force.
   *
   * @param verify fails unless it has taken effect
   * @param heal ends it, but restarts no peer
   */
  record Injected(Step verify, Step heal) {}

  /** A planned stop returns when the process has ended. */
  Injected inject(Cluster cluster, int peer) throws IOException, InterruptedException {
    ProcessCluster processes = cluster.processes();
    return switch (this) {
      case PAUSE -> {
        processes.pause(peer);
        yield new Injected(is(processes, peer, Condition.PAUSED), () -> processes.resume(peer));
      }
      case CUT_OFF, CUT_INBOUND, CUT_OUTBOUND -> cut(cluster, peer);
      case HUNG_DISK -> hang(cluster, peer);
      case STOP -> {
        processes.stop(peer);
        yield new Injected(is(processes, peer, Condition.DOWN), () -> {});
      }
      case KILL -> {
        processes.kill(peer);
        yield new Injected(is(processes, peer, Condition.DOWN), () -> {});
      }
    };
  }

  private static Step is(ProcessCluster processes, int peer, Condition expected) {
    return () -> assertThat(processes.condition(peer)).as("peer %s", peer).isEqualTo(expected);
  }

  private Injected cut(Cluster cluster, int peer) throws IOException, InterruptedException {
    Set<Link> cuts = new HashSet<>();
    for (int other : cluster.others(peer)) {
      if (this != CUT_OUTBOUND) {
        cuts.add(new Link(other, peer));
      }
      if (this != CUT_INBOUND) {
        cuts.add(new Link(peer, other));
      }
    }
    Links links = cluster.processes().links();
    long before = lostMessages(cluster);
    links.cut(cuts);
    return new Injected(
        () -> {
          is(cluster.processes(), peer, Condition.RUNNING).run();
          assertThat(lostMessages(cluster)).as("dropped messages").isGreaterThan(before);
        },
        links::heal);
  }

  private static long lostMessages(Cluster cluster) throws IOException, InterruptedException {
    long lost = 0;
    for (int peer : cluster.processes().peers()) {
      lost += cluster.processes().links().lost(peer);
    }
    return lost;
  }

  private static Injected hang(Cluster cluster, int peer) throws IOException {
    FileChannel gate = FileChannel.open(cluster.fsyncGate(peer), StandardOpenOption.WRITE);
    long before = gate.size();
    var unused = gate.lock();
    return new Injected(
        () -> assertThat(gate.size()).as("blocked fsyncs").isGreaterThan(before), gate::close);
  }
}
