package io.holdfast.cli.pod;

import io.holdfast.api.MemberRole;
import io.holdfast.api.MemberRow;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Members;
import io.holdfast.cli.http.Problem;
import io.holdfast.server.HoldfastServer;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.warmup.WarmUp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the peer of one pod. The members of the cluster follow the pods of the set: a new pod joins,
 * and a pod that goes for good leaves first. Each of these is a change that the leader accepts or
 * refuses, so no scaling costs the majority.
 *
 * <p>A restore begins a new cluster on the same volumes. Each pod stops its peer when it sees the
 * request, and the new cluster bootstraps only once all pods have done so.
 */
public final class Pod {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.pod");

  private static final long LOOK_MILLIS = 500;
  private static final long SETTLED_LOOK_MILLIS = 5_000;

  /** A pod that was killed cannot leave by itself. After so long the leader removes it. */
  private static final long GONE_MILLIS = Duration.ofSeconds(30).toMillis();

  /** A stop waits so long for the API server, which is half of the chart's grace period. */
  private static final Duration API_PATIENCE = Duration.ofSeconds(60);

  private static final int GENERATIONS_MAX = 600;

  private final Place place;
  private final Volume volume;
  private final Startup startup;
  private final StatefulSet set;
  private final Function<List<String>, AdminClient> service;
  private final PeerStart start;
  private final CountDownLatch closing = new CountDownLatch(1);
  private String told = "";
  private @Nullable Situation startedIn;
  private @Nullable Identity confirmed;
  private @Nullable Identity identity;
  private @Nullable HoldfastServer server;

  /** Adds these settings, {@code key=value}, to those that all peers have. */
  @FunctionalInterface
  public interface Configurer {
    Config with(List<String> settings) throws ConfigException;
  }

  /** Starts a peer. */
  @FunctionalInterface
  public interface PeerStart {
    HoldfastServer with(Config config) throws Exception;
  }

  /**
   * @param directory the disk of the pod
   * @param service asks the peers at these client addresses
   */
  public Pod(
      Place place,
      Path directory,
      StatefulSet set,
      Function<List<String>, AdminClient> service,
      Configurer configurer,
      PeerStart start) {
    this.place = place;
    this.volume = new Volume(directory);
    this.startup = new Startup(place, volume, configurer, this::tell);
    this.set = set;
    this.service = service;
    this.start = start;
  }

  /** A configuration for what has to be known before the pod knows the others. */
  public Config firstConfig() throws ConfigException {
    return startup.configOf(Identity.amongPods(place, 1, 0, Identity.number(place, 0), false));
  }

  /**
   * Runs the peer until {@link #stop}, under a new number after the old one was removed.
   *
   * @return why the peer ended by itself; empty if it was stopped
   */
  public Optional<String> run() throws Exception {
    while (!isClosing(0)) {
      Optional<Identity> found = whoAmI();
      Optional<String> failure = found.isPresent() ? runAs(found.get()) : Optional.empty();
      if (failure.isPresent() || isClosing(LOOK_MILLIS)) {
        return failure;
      }
    }
    return Optional.empty();
  }

  /** Returns when the peer failed, has to begin as another peer, or {@link #stop} was called. */
  private Optional<String> runAs(Identity as) throws Exception {
    HoldfastServer peer = begin(as);
    Optional<Boolean> settled = Optional.of(false);
    while (settled.isPresent()) {
      if (isClosing(settled.get() ? SETTLED_LOOK_MILLIS : LOOK_MILLIS)) {
        return Optional.empty();
      }
      if (peer.failure().isDone()) {
        return Optional.of(peer.failure().join());
      }
      if (peer.state().ready()) {
        WarmUp.startOnce();
      }
      settled = look(as, peer);
    }
    end();
    return Optional.empty();
  }

  /** Leaves the cluster if the pod goes for good, and stops the peer. Blocks. Any thread. */
  public void stop() throws InterruptedException {
    closing.countDown();
    Identity leaving;
    synchronized (this) {
      leaving = identity;
    }
    if (leaving != null) {
      leave(leaving.peer());
    }
    end();
  }

  /** As {@link HoldfastServer#reload}; does nothing while no peer runs. Any thread. */
  public void reload() {
    HoldfastServer running;
    synchronized (this) {
      running = server;
    }
    if (running != null) {
      running.reload();
    }
  }

  private boolean isClosing(long patienceMillis) throws InterruptedException {
    return closing.await(patienceMillis, TimeUnit.MILLISECONDS);
  }

  private synchronized HoldfastServer begin(Identity as) throws Exception {
    confirmed = null;
    identity = as;
    server = start.with(startup.configOf(as));
    return server;
  }

  private synchronized void end() {
    if (server != null) {
      server.close();
    }
    server = null;
    identity = null;
  }

  /** Decides under which number the peer takes part; empty while that cannot be known. */
  private Optional<Identity> whoAmI() throws ConfigException, IOException, InterruptedException {
    Situation now;
    try {
      now = set.situation();
    } catch (IOException unreachable) {
      startedIn = null;
      return startup.withoutApi().or(() -> none(String.valueOf(unreachable.getMessage())));
    }
    startedIn = now;
    int wanted = now.replicas();
    if (place.ordinal() >= wanted) {
      return none("the StatefulSet is scaling to " + wanted + " pods; this one will be stopped");
    }
    long restore = startup.enter(now);
    Optional<List<MemberRow>> members = now.awaits(restore) ? Optional.empty() : members(wanted);
    return members.isPresent()
        ? asMember(members.get(), restore, wanted)
        : startup.withoutLeader(now);
  }

  private Optional<Identity> none(String reason) {
    tell("this pod is waiting: " + reason);
    return Optional.empty();
  }

  /** The cluster exists. Only it knows whether this place still has a member. */
  private Optional<Identity> asMember(List<MemberRow> members, long restore, int wanted)
      throws InterruptedException {
    Optional<MemberRow> self = place.memberAmong(members);
    if (self.isPresent()) {
      return Optional.of(Identity.among(members, restore, Members.id(self.get())));
    }
    for (int generation = 0; generation < GENERATIONS_MAX; generation++) {
      int number = Identity.number(place, generation);
      try {
        List<MemberRow> grown =
            admin(wanted)
                .addMember(Integer.toString(number), place.peerAddress(), place.clientAddress())
                .reply()
                .members();
        LOG.info("joining the cluster as peer-{}", number);
        return Optional.of(Identity.among(grown, restore, number));
      } catch (Problem refused) {
        if (!refused.refusesRetiredPeer()) {
          return none(String.valueOf(refused.getMessage()));
        }
      }
    }
    return none(
        "this pod ordinal has used up its peer IDs; scale the set down"
            + " permanently or create a new cluster");
  }

  /**
   * Looks after the membership while the peer runs.
   *
   * @return whether everything is as it shall be; empty if the peer has to begin again
   */
  private Optional<Boolean> look(Identity as, HoldfastServer peer) throws InterruptedException {
    try {
      Situation now = set.situation();
      int wanted = now.replicas();
      if (now.restore() > as.restore()) {
        LOG.info("stopping the peer for restore {}", now.restore());
        return Optional.empty();
      }
      // A ready peer of the restored cluster proves that no pod serves the old one any more.
      boolean mayAsk = !now.awaits(as.restore()) || peer.state().ready();
      Optional<List<MemberRow>> members = mayAsk ? members(wanted) : Optional.empty();
      if (members.isEmpty()) {
        boolean outdated = confirmed == null && startedIn != null && !now.equals(startedIn);
        return outdated && place.ordinal() < wanted ? Optional.empty() : Optional.of(false);
      }
      Optional<MemberRow> self = place.memberAmong(members.get());
      if (self.isEmpty() || Members.id(self.get()) != as.peer()) {
        return place.ordinal() < wanted ? Optional.empty() : Optional.of(false);
      }
      confirm(Identity.among(members.get(), as.restore(), as.peer()), now);
      if (self.get().role() != MemberRole.VOTER) {
        admin(wanted).promote(self.get().peer());
      }
      volume.deleteRetired(as);
      return Optional.of(!self.get().leader() || removeGone(members.get(), wanted));
    } catch (IOException | Problem later) {
      tell(String.valueOf(later.getMessage()));
      return Optional.of(false);
    }
  }

  private void confirm(Identity member, Situation now) throws IOException, InterruptedException {
    if (now.awaits(member.restore()) || (now.founded().isEmpty() && confirmed == null)) {
      set.noteFounded(member.restore());
    }
    if (!member.equals(confirmed)) {
      volume.remember(member);
      confirmed = member;
    }
  }

  /** Returns whether no member is left whose pod is gone for good. */
  private boolean removeGone(List<MemberRow> members, int wanted) throws InterruptedException {
    boolean clean = true;
    for (MemberRow member : members) {
      boolean goes =
          place.at(member.peerAddress()).filter(other -> other.ordinal() >= wanted).isPresent();
      if (goes && wanted > 0 && member.silentMillis() > GONE_MILLIS) {
        admin(wanted).removeMember(member.peer());
        LOG.info("removed {}, whose pod is gone", member.peer());
      }
      clean &= !goes;
    }
    return clean;
  }

  /** A pod that goes for good leaves first, while it still counts for the majority. */
  private void leave(int peer) throws InterruptedException {
    long answeredNanos = System.nanoTime();
    while (true) {
      try {
        int wanted = set.replicas();
        answeredNanos = System.nanoTime();
        if (wanted == 0 || place.ordinal() < wanted) {
          return;
        }
        Optional<List<MemberRow>> now = members(place.ordinal() + 1);
        if (now.isPresent() && place.memberAmong(now.get()).isEmpty()) {
          LOG.info("peer-{} has left the cluster, which is scaling to {} peers", peer, wanted);
          return;
        }
        if (now.flatMap(all -> place.memberAmong(all)).filter(MemberRow::leader).isPresent()) {
          removeGone(now.get(), wanted); // No other peer does, and they count against the rest.
        }
        admin(place.ordinal() + 1).removeMember(Integer.toString(peer));
      } catch (IOException unreachable) {
        if (unreachable instanceof StatefulSet.Refusal
            || System.nanoTime() - answeredNanos > API_PATIENCE.toNanos()) {
          LOG.warn("stopping while still a member: {}", unreachable.getMessage());
          return;
        }
        tell("cannot tell yet whether this pod goes for good: " + unreachable);
        set.reconnect();
        TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      } catch (Problem later) {
        tell("cannot leave the cluster yet: " + later.getMessage());
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
  }

  /** The members now, or nothing while no leader responds. */
  private Optional<List<MemberRow>> members(int wanted) throws InterruptedException {
    try {
      return Optional.of(admin(wanted).members().reply().members());
    } catch (Problem problem) {
      if (problem.kind() == Problem.Kind.REFUSED) {
        throw problem;
      }
      return Optional.empty();
    }
  }

  private AdminClient admin(int wanted) {
    return service.apply(places(wanted).map(Place::clientAddress).toList());
  }

  private Stream<Place> places(int wanted) {
    return IntStream.range(0, Math.max(1, wanted)).mapToObj(place::other);
  }

  /** Says a thing once, not every second. */
  private void tell(String what) {
    if (!what.equals(told)) {
      LOG.warn("{}", what);
    }
    told = what;
  }
}
