package io.holdfast.chaos.failover;

import static io.holdfast.chaos.failover.Choices.word;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.failover.Cluster.Leader;
import io.holdfast.chaos.failover.Driver.Connection;
import io.holdfast.cli.cluster.Poll;
import io.holdfast.fixtures.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** One fault of a cluster's leader, which the clients of several cells meet together. */
final class Round {
  /** A client that does not leave the failed peer loses its lease within this time. */
  private static final Duration FAULT_TIME = Cell.DEFAULT_TTL.plusSeconds(1);

  /** A loaded machine can cause an election, or a change of peer, while clients are placed. */
  private static final int PLACINGS_MAX = 3;

  private static final Duration PLACING_TIMEOUT = Duration.ofSeconds(5);

  private final Cluster cluster;
  private final Fault fault;
  private final List<SetUp> setUps;
  private final List<Driver> drivers;

  Round(Cluster cluster, Fault fault, List<SetUp> setUps, List<Driver> drivers) {
    this.cluster = cluster;
    this.fault = fault;
    this.setUps = setUps;
    this.drivers = drivers;
  }

  /** Fails unless the fault took effect, at a peer that the clients of every cell were using. */
  List<Row> run() throws IOException, InterruptedException {
    List<String> setbacks = new ArrayList<>();
    for (int placing = 1; placing <= PLACINGS_MAX; placing++) {
      Leader leader = cluster.recover();
      try (Balancer balancer = new Balancer(cluster)) {
        List<Cell> cells = cells(balancer, leader, placing);
        try {
          List<String> astray = place(cells, balancer, leader);
          setbacks.addAll(astray);
          if (astray.isEmpty()) {
            fail(leader, cells);
            return cells.stream().map(this::row).toList();
          }
        } finally {
          cells.forEach(Cell::closeClients);
          cells.forEach(Cell::awaitCalls);
        }
      }
    }
    throw new AssertionError("the clients could not be placed at the leader: " + setbacks);
  }

  private List<Cell> cells(Balancer balancer, Leader leader, int placing) {
    List<String> members = new ArrayList<>(cluster.processes().clientAddresses());
    Collections.rotate(members, -cluster.processes().peers().indexOf(leader.peer()));
    List<Cell> cells = new ArrayList<>();
    for (SetUp setUp : setUps) {
      List<String> endpoints = setUp == SetUp.BALANCER ? List.of(balancer.address()) : members;
      for (Driver driver : drivers) {
        String name =
            "%s/%s/%s/%s.%s"
                .formatted(peers(), word(fault), word(setUp), word(driver.language()), placing);
        cells.add(new Cell(name, setUp, driver, endpoints, cluster.access()));
      }
    }
    return cells;
  }

  /** Returns why the clients are not at the leader; empty if they are. */
  private List<String> place(List<Cell> cells, Balancer balancer, Leader leader)
      throws IOException, InterruptedException {
    balancer.pin(Optional.of(cluster.others(leader.peer()).get(0)));
    cells.stream()
        .filter(cell -> cell.setUp() == SetUp.BALANCER)
        .forEach(cell -> cell.open(Cell.AT_FOLLOWER));
    cells.forEach(Cell::awaitCalls);
    balancer.pin(Optional.of(leader.peer()));
    cells.forEach(cell -> cell.open(Cell.AT_FAILING_PEER));
    cells.forEach(Cell::awaitCalls);
    List<String> astray =
        Poll.firstOrLast(
            PLACING_TIMEOUT,
            Cluster.POLL_INTERVAL,
            () -> astray(leader.peer(), cells, balancer),
            List::isEmpty);
    balancer.pin(Optional.empty());
    return cluster.awaitLeaderOf(cluster.processes().peers()).equals(leader)
        ? astray
        : List.of("the leader changed without a fault");
  }

  /** A sentence for each cell whose clients are not where they should be. */
  private List<String> astray(int peer, List<Cell> cells, Balancer balancer) throws IOException {
    List<String> astray = new ArrayList<>();
    List<Integer> otherPorts = cluster.others(peer).stream().map(cluster::clientPort).toList();
    for (Cell cell : cells) {
      List<Connection> all = cell.driver().connections();
      long atPeer =
          all.stream()
              .filter(
                  it ->
                      cell.setUp() == SetUp.BALANCER
                          ? it.remotePort() == balancer.port()
                              && balancer.leadsTo(it.localPort(), peer)
                          : it.remotePort() == cluster.clientPort(peer))
              .count();
      long elsewhere = all.stream().filter(it -> otherPorts.contains(it.remotePort())).count();
      if (atPeer < Cell.AT_FAILING_PEER.size() || elsewhere > 0) {
        astray.add(
            "%s, %s: %s connections to it, and %s direct ones to other peers"
                .formatted(word(cell.setUp()), word(cell.driver().language()), atPeer, elsewhere));
      }
    }
    return astray;
  }

  /** The leases are released before the fault ends, so only the other peers can confirm that. */
  private void fail(Leader leader, List<Cell> cells) throws IOException, InterruptedException {
    ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    try {
      // A planned stop takes a while, which the tries must meet too.
      if (fault == Fault.STOP) {
        start(cells, clock);
      }
      Fault.Injected injected = fault.inject(cluster, leader.peer());
      try {
        if (fault != Fault.STOP) {
          start(cells, clock);
        }
        assertThat(clock.awaitTermination(Waits.TIMEOUT.toMillis(), MILLISECONDS)).isTrue();
        cells.forEach(Cell::awaitCalls);
        cells.forEach(Cell::releaseAll);
        cells.forEach(Cell::awaitCalls);
        injected.verify().run();
        assertThat(cluster.awaitLeaderOf(cluster.others(leader.peer())).term())
            .as("the term of the other peers")
            .isGreaterThan(leader.term());
      } finally {
        injected.heal().run();
      }
    } finally {
      clock.shutdownNow();
    }
  }

  private static void start(List<Cell> cells, ScheduledExecutorService clock) {
    cells.forEach(cell -> cell.schedule(clock));
    var unused = clock.schedule(clock::shutdown, FAULT_TIME.toMillis(), MILLISECONDS);
  }

  private Row row(Cell cell) {
    return new Row(peers(), fault, cell.setUp(), cell.driver().language(), cell.result());
  }

  private int peers() {
    return cluster.processes().peers().size();
  }
}
