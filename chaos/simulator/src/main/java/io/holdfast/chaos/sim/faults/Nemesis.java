package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.checks.Checks;
import io.holdfast.chaos.sim.checks.ClockBounds;
import io.holdfast.chaos.sim.clients.BackupDownload;
import io.holdfast.chaos.sim.clients.Ballast;
import io.holdfast.chaos.sim.clients.Clients;
import io.holdfast.chaos.sim.clients.RequestGenerator;
import io.holdfast.chaos.sim.cluster.Backup;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.chaos.sim.plan.ScheduleFilter;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.raft.message.Message.TimeoutNow;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Carries out a {@link Schedule}. Each fault heals itself. */
public final class Nemesis {
  /**
   * One fault.
   *
   * @param number its place in the schedule that the seed drew
   * @param atMillis when it begins, from the start of its cluster
   * @param lastsMillis how long it lasts
   * @param draw decides which peers it hits
   */
  public record Action(int number, Fault fault, long atMillis, long lastsMillis, long draw) {
    @Override
    public String toString() {
      return "#%d %s at %d ms for %d ms".formatted(number, fault.title(), atMillis, lastsMillis);
    }
  }

  private static final long AMBUSH_NANOS_MAX = 8_000_000_000L;

  private final SimWorld world;
  private final Cluster cluster;
  private final Plan plan;
  private final OperatorMistakes mistakes;
  private final LongFaults longFaults;
  private final AimedFaults aimed;
  private final HealingFaults healing;
  private final Clients clients;
  private final ClockBounds clocks;
  private final Operator operator;
  private final Moves moves;
  private final ClientFaults clientFaults;
  private final HiddenGrants hiddenGrants;
  private boolean flipped;
  private @Nullable Backup backup;

  public Nemesis(SimWorld world, Cluster cluster, Plan plan, Checks checks, Clients clients) {
    this.world = world;
    this.cluster = cluster;
    this.plan = plan;
    this.clients = clients;
    this.clocks = checks.clocks();
    this.operator = new Operator(world, cluster);
    this.moves = new Moves(world, cluster, operator);
    this.mistakes = new OperatorMistakes(world, cluster, operator);
    this.longFaults = new LongFaults(world, cluster);
    this.aimed = new AimedFaults(world, cluster, plan, mistakes, checks.bootstrap());
    this.healing = new HealingFaults(world, cluster, mistakes, operator);
    this.clientFaults = new ClientFaults(world, cluster, plan, checks, clients);
    this.hiddenGrants = new HiddenGrants(world, cluster, plan, checks.leases(), clientFaults);
    cluster.ledger().listen(clientFaults);
    cluster.ledger().listen(hiddenGrants);
    cluster.clientNetwork().tap(clientFaults);
  }

  /**
   * Ends the faults, and takes back the damage that no cluster could survive.
   *
   * @return the peers that must work from now on
   */
  public Set<ServicePeer> end() {
    healing.end();
    boolean storesAreWhole = mistakes.areStoresWhole();
    cluster.beginHealing();
    moves.abandon();
    return new Recovery(world, cluster, operator).heal(storesAreWhole);
  }

  /** The backup that the fault {@code restore} took. */
  public Optional<Backup> backup() {
    return Optional.ofNullable(backup);
  }

  public void carryOut(List<Action> actions, ScheduleFilter kept) {
    for (Action action : actions) {
      if (kept.keepsAction(action.number())) {
        world.afterMillis(action.atMillis(), () -> begin(action));
      }
    }
  }

  private void begin(Action action) {
    if (cluster.isHealing()) {
      return;
    }
    world.note("nemesis", action::toString);
    world.coverage().mark("fault: " + action.fault().title());
    Random choices = new Random(action.draw());
    long lastsNanos = action.lastsMillis() * 1_000_000;
    switch (action.fault()) {
      case KILL -> crash(choices, lastsNanos);
      case PARTITION -> partition(choices, lastsNanos);
      case ONEWAY -> oneWay(choices, lastsNanos);
      case CLOG -> clog(choices, lastsNanos);
      case PAUSE -> pause(choices, lastsNanos);
      case DISK_HANG -> diskStall(choices, lastsNanos);
      case DISK_ERROR -> diskError(choices, lastsNanos);
      case BIT_FLIP -> damage(target(choices), ServicePeer::flipBit, choices, lastsNanos);
      case DAMAGED_FILE -> damageFile(choices, lastsNanos);
      case HEALING -> healing.strike(target(choices), choices, lastsNanos);
      case FULL_DISK -> longFaults.fillDisk(choices);
      case LONG_OUTAGE -> longFaults.outage(choices);
      case CLOCK -> clockJump(choices, action.lastsMillis());
      case CLIENT_PAUSE -> clients.pause(choices, lastsNanos);
      case CLIENT_CRASH -> clients.crash(choices, lastsNanos);
      case CLIENT_CUT -> clientCut(choices, lastsNanos);
      case CREDENTIALS -> clientFaults.refuseCredentials(choices, lastsNanos);
      case BAD_LINK -> clientFaults.degradeLink(choices);
      case REVOKE -> clientFaults.revoke(choices);
      case HIDDEN_GRANT -> hiddenGrants.hide(choices);
      case LATE_REQUEST -> clientFaults.delayRequests(choices, lastsNanos);
      case ELECTIONS -> elections(choices);
      case TRANSFER -> transfer(choices, lastsNanos);
      case MEMBERSHIP -> operator.change(choices, lastsNanos);
      case MOVE -> moves.begin(choices, lastsNanos);
      case LOST_STORE -> mistakes.loseStore(target(choices), choices, lastsNanos);
      case OLD_DISK -> mistakes.rollBack(target(choices), choices, lastsNanos);
      case EDITED_PEERS -> mistakes.editPeers(choices, lastsNanos);
      case MISSING_JOIN -> mistakes.forgetJoin(lastsNanos);
      case COPIED_DIRECTORY -> mistakes.copyDirectory(target(choices), choices, lastsNanos);
      case TWO_PROCESSES -> target(choices).startSecondProcess();
      case RESTORED_BACKUP -> mistakes.restoreBackup(target(choices), choices, lastsNanos);
      case FORMER_VERSION -> mistakes.changeVersion(target(choices), choices, lastsNanos);
      case LARGE_STATE -> new Ballast(world, cluster, choices).start();
      case RESTORE -> BackupDownload.start(world, cluster, choices, taken -> backup = taken);
      case BOOTSTRAP -> aimed.bootstrap(choices, lastsNanos);
      case FOUND -> aimed.found(choices, lastsNanos);
      case AT_SNAPSHOT -> aimed.atSnapshot(choices, lastsNanos);
      case LOST_PROMISE -> aimed.losePromise(choices, lastsNanos);
      case DEPOSED_LEADER -> aimed.depose(choices, lastsNanos);
      case SIGTERM ->
          new GracefulStop(world, cluster, target(choices), () -> lastsNanos).begin(choices);
      case CLIENT_CLOSE -> clients.close(choices, lastsNanos);
      case CLIENT_SUSPEND -> clients.suspend(choices, lastsNanos);
      case LONG_LIFE -> {
        if (choices.nextInt(3) == 0) {
          longFaults.starve(choices, plan.stretch() * lastsNanos);
        } else {
          leadAfterRestart(choices, lastsNanos);
        }
      }
      case CORNER_CASES -> new RequestGenerator(world, cluster, clocks, choices).start(true);
      case LOSS, DUPLICATE, REORDER, CLOCK_RATE, SLOW_DISK, TIGHT_DISK, LONG_TURNS, FULL_SEGMENT ->
          throw new IllegalStateException(action + " is not an event");
    }
  }

  private void later(long lastsNanos, Runnable healing) {
    cluster.later(lastsNanos, healing);
  }

  /** The leader half of the time. */
  private ServicePeer target(Random choices) {
    ServicePeer drawn = cluster.peers().get(choices.nextInt(cluster.peers().size()));
    return choices.nextBoolean() ? cluster.leader().orElse(drawn) : drawn;
  }

  private List<ServicePeer> shuffled(Random choices) {
    List<ServicePeer> peers = new ArrayList<>(cluster.peers());
    Collections.shuffle(peers, choices);
    return peers;
  }

  private void crash(Random choices, long lastsNanos) {
    if (choices.nextInt(4) == 0) {
      crashInTransfer(lastsNanos);
      return;
    }
    int size = cluster.peers().size();
    List<ServicePeer> victims =
        switch (choices.nextInt(6)) {
          case 0 -> cluster.leader().stream().toList();
          case 1 -> shuffled(choices).subList(0, size / 2);
          case 2 -> shuffled(choices).subList(0, size / 2 + 1);
          case 3 -> shuffled(choices);
          default -> List.of(target(choices));
        };
    long restNanos = choices.nextBoolean() ? lastsNanos : lastsNanos / 20;
    for (ServicePeer victim : victims) {
      cluster.crash(victim);
      later(restNanos + choices.nextInt(20_000_000), () -> cluster.restart(victim));
    }
  }

  /** The next leader has not seen the running timers start, so it needs their recorded time. */
  private void leadAfterRestart(Random choices, long lastsNanos) {
    ServicePeer next = target(choices);
    for (ServicePeer peer : choices.nextInt(3) == 0 ? shuffled(choices) : List.of(next)) {
      cluster.crash(peer);
      later(choices.nextInt(20_000_000), () -> cluster.restart(peer));
    }
    later(
        2 * lastsNanos,
        () -> cluster.leader().ifPresent(from -> cluster.transferLeadership(from, next)));
  }

  private void elections(Random choices) {
    if (choices.nextBoolean()) {
      clientFaults.elections(choices);
    } else {
      aimed.failTransfers(choices);
    }
  }

  /** Sometimes a leader turns deaf when it hands leadership over, and hears nothing of the next. */
  private void transfer(Random choices, long lastsNanos) {
    if (choices.nextInt(3) == 0) {
      cluster
          .network()
          .onNext(
              TimeoutNow.class::isInstance,
              world.now() + AMBUSH_NANOS_MAX,
              leader -> {
                if (!cluster.isHealing()) {
                  cluster.peers().forEach(peer -> cluster.network().cut(peer.id(), leader));
                  later(lastsNanos, cluster::healLinks);
                }
              });
    }
    cluster.transferLeadership(choices);
  }

  /** Waits for the transfer of a snapshot, and kills its sender. */
  private void crashInTransfer(long lastsNanos) {
    cluster
        .network()
        .onNext(
            message -> message instanceof InstallSnapshot chunk && chunk.offset() > 0,
            world.now() + AMBUSH_NANOS_MAX,
            sender ->
                cluster.peers().stream()
                    .filter(peer -> peer.id().equals(sender) && !cluster.isHealing())
                    .forEach(
                        peer -> {
                          world.coverage().mark("snapshot: sender crashed in a transfer");
                          cluster.crash(peer);
                          later(lastsNanos, () -> cluster.restart(peer));
                        }));
  }

  private void partition(Random choices, long lastsNanos) {
    List<ServicePeer> peers = shuffled(choices);
    int size = peers.size();
    switch (choices.nextInt(4)) {
      case 0 -> cluster.cutOff(target(choices));
      case 1 -> cutBetween(peers.subList(0, size / 2), peers.subList(size / 2, size));
      case 2 -> cutBetween(peers.subList(0, (size - 1) / 2), peers.subList((size + 1) / 2, size));
      default -> {
        // A ring: each hears its two neighbours only.
        for (int i = 0; i < size; i++) {
          for (int j = 0; j < size; j++) {
            int distance = Math.floorMod(i - j, size);
            if (distance > 1 && distance < size - 1) {
              cluster.network().cut(peers.get(i).id(), peers.get(j).id());
            }
          }
        }
        if (size == 3) {
          cutBetween(peers.subList(0, 1), peers.subList(1, 2));
        }
      }
    }
    later(lastsNanos, cluster::healLinks);
  }

  private void cutBetween(List<ServicePeer> some, List<ServicePeer> others) {
    for (ServicePeer one : some) {
      for (ServicePeer other : others) {
        cluster.network().cut(one.id(), other.id());
        cluster.network().cut(other.id(), one.id());
      }
    }
  }

  private void oneWay(Random choices, long lastsNanos) {
    PeerId deaf = target(choices).id();
    boolean hears = choices.nextBoolean();
    boolean all = choices.nextBoolean();
    for (ServicePeer other : cluster.peers()) {
      if (!other.id().equals(deaf) && (all || choices.nextBoolean())) {
        if (hears) {
          cluster.network().cut(deaf, other.id());
        } else {
          cluster.network().cut(other.id(), deaf);
        }
      }
    }
    later(lastsNanos, cluster::healLinks);
  }

  /** Clogs links one after another, and frees them in another order. */
  private void clog(Random choices, long lastsNanos) {
    for (ServicePeer from : shuffled(choices)) {
      for (ServicePeer to : cluster.peers()) {
        if (from != to && choices.nextInt(3) == 0) {
          long begin = choices.nextInt(50_000_000);
          long end = world.now() + begin + (long) (choices.nextDouble() * lastsNanos);
          later(begin, () -> cluster.network().clog(from.id(), to.id(), end));
        }
      }
    }
  }

  private void pause(Random choices, long lastsNanos) {
    long until = world.now() + lastsNanos;
    if (choices.nextInt(5) == 0) {
      cluster.peers().forEach(peer -> peer.pauseUntil(until));
    } else {
      target(choices).pauseUntil(until);
    }
  }

  /**
   * A disk answers late. Sometimes its peer is cut off meanwhile, and comes back before the disk
   * does: then it has to replace what is not written yet.
   */
  private void diskStall(Random choices, long lastsNanos) {
    ServicePeer victim = target(choices);
    if (choices.nextInt(3) == 0) {
      long awayNanos = 2 * plan.node().timing().electionTimeoutMaxNanos() + lastsNanos / 2;
      victim.health().stallUntil(world.now() + awayNanos + lastsNanos);
      later(20_000_000, () -> cluster.cutOff(victim));
      later(awayNanos, cluster::healLinks);
    } else {
      victim.health().stallUntil(world.now() + lastsNanos);
    }
  }

  private void diskError(Random choices, long lastsNanos) {
    ServicePeer victim = target(choices);
    victim.health().fail(true);
    later(
        lastsNanos,
        () -> {
          cluster.crash(victim);
          victim.health().fail(false);
          cluster.restart(victim);
        });
  }

  /**
   * Copies of the files are damaged in any case, the files themselves if the cluster affords it.
   */
  private void damageFile(Random choices, long lastsNanos) {
    ServicePeer victim = target(choices);
    cluster.crash(victim);
    victim.damageCopiesOfFiles();
    cluster.restart(victim);
    damage(victim, ServicePeer::damageFile, choices, lastsNanos);
  }

  /** Only if the other peers can go on with their stores under every later configuration. */
  private void damage(
      ServicePeer victim, Consumer<ServicePeer> how, Random choices, long lastsNanos) {
    boolean affordable = mistakes.canBeMissed(victim) && !plan.faults().contains(Fault.MEMBERSHIP);
    if (plan.volume() && affordable && !flipped) {
      cluster.crash(victim);
      how.accept(victim);
      flipped = true;
      later(
          lastsNanos,
          () -> {
            cluster.restart(victim);
            mistakes.replaceRefused(victim, choices, lastsNanos);
          });
    }
  }

  private void clockJump(Random choices, long millis) {
    clocks.jumped(millis * 1_000_000);
    if (choices.nextInt(3) == 0) {
      clients.jumpClock(choices, millis * 1_000_000);
    } else {
      ServicePeer victim = target(choices);
      victim.clock().jump(world.now(), millis * 1_000_000);
      victim.clockChanged();
    }
  }

  private void clientCut(Random choices, long lastsNanos) {
    int client = choices.nextInt(plan.clients());
    if (choices.nextInt(3) == 0) {
      answerLate(choices);
      return;
    }
    if (choices.nextBoolean()) {
      cluster.clientNetwork().reset(client);
      return;
    }
    boolean all = choices.nextBoolean();
    for (ServicePeer peer : cluster.peers()) {
      if (all || choices.nextBoolean()) {
        cluster.clientNetwork().cut(client, peer);
        later(lastsNanos, () -> cluster.clientNetwork().heal(client, peer));
      }
    }
  }

  /**
   * Waits for a client that will hold a lock beyond the life of its session, answers its keep-alive
   * late, though not so late that it gives up its line, and silences it until its session ends.
   */
  private void answerLate(Random choices) {
    long ttlNanos = plan.client().ttlMillis() * 1_000_000;
    long answerNanos = (long) ((0.06 + 0.1 * choices.nextDouble()) * ttlNanos);
    cluster
        .clientNetwork()
        .delayKeepAlive(
            client -> clients.holdsUntil(client, world.now() + ttlNanos * 6 / 5),
            world.now() + AMBUSH_NANOS_MAX,
            new ClientNetwork.Lateness(answerNanos, ttlNanos * 5 / 4));
  }
}
