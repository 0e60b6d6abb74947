package io.holdfast.raft.core;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Message.FoundingReply;
import io.holdfast.raft.message.Message.FoundingRequest;
import io.holdfast.raft.message.Message.Holding;
import io.holdfast.raft.message.Sender;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster begins (docs/spec/Stores.tla). A peer whose store is empty cannot tell a new
 * cluster from one whose data it lost, so it asks every founder. When all have said twice that they
 * hold nothing, the first one of the list writes the first entry: the founders with their stores,
 * and an identity that no other cluster has. From then on the log says who takes part, and what
 * follows is an ordinary election. (Once is not enough: the first to answer may join a cluster
 * before the last one answers. Between two equal rounds there was a moment at which all were
 * empty.)
 *
 * <p>A peer with a restored backup founds in the same way, on top of what it holds; the others must
 * be empty. So does a peer on an operator's request. Both mark their questions with {@link
 * Configuration#RESTORED}, because their tokens continue above any earlier cluster's. Peers that
 * are configured to join, or wait for a request, take part in no other founding.
 *
 * <p>An operator may give up founders that do not answer, never one that holds something.
 */
final class Founding {
  /** The peer that founds asks the others once in this many heartbeats. */
  private static final int HEARTBEATS_BETWEEN_REQUESTS = 2;

  /** The other peers only ask whether the cluster has begun, once in this many timeouts. */
  private static final int TIMEOUTS_BETWEEN_QUESTIONS = 2;

  /** A member of a cluster without a leader campaigns in each timeout, so it is heard by then. */
  private static final int TIMEOUTS_WITHOUT_CLUSTER = 3;

  /** Each voter that misses a peer sends it an introduction or a heartbeat within this time. */
  private static final int HEARTBEATS_UNTIL_HEARD = 6;

  private static final String EMPTY =
      "its data directory is empty. For a new cluster, run 'holdfast init' once. If the cluster has"
          + " had data, start its other peers, check data.dir, or restore a backup. Before you"
          + " replace a lost cluster, wait until its leases have expired";

  private final RaftState state;
  private final BootstrapMode mode;
  private final Configuration configured;

  /** The configured ones, except during a request: a peer that joins is not among those. */
  private Configuration founders;

  /** An operator waits for this peer to found the cluster. */
  private boolean requested;

  private final boolean withoutSilentOnes;
  private long question;
  private long askedSinceNanos;
  private final SortedMap<PeerId, Long> emptyStores = new TreeMap<>();
  private @Nullable SortedMap<PeerId, Long> emptyBefore;
  private final SortedMap<PeerId, Holding> others = new TreeMap<>();

  /**
   * Peers whose list of founders differs, as it does when they are configured to join. Only they
   * are told of a backup: to a peer of an earlier version that would be another list.
   */
  private final SortedSet<PeerId> mayJoin = new TreeSet<>();

  /**
   * The list of founders may be out of date. The members of a cluster that it does not name still
   * send to this peer.
   */
  private long listensUntilNanos;

  private @Nullable PeerId heardMember;

  /** A leader has sent to this peer, so a cluster exists, even if that leader falls silent. */
  private boolean leaderHeard;

  private long nextRequestNanos;

  /** The peer that founds instead of this one, and until when this one waits for it. */
  private @Nullable PeerId founder;

  private long founderAwaitedNanos;

  Founding(RaftState state, Configuration founders, boolean withoutSilentOnes, BootstrapMode mode) {
    this.state = state;
    this.mode = mode;
    this.configured = founders;
    this.founders = founders;
    this.withoutSilentOnes = withoutSilentOnes;
    this.leaderHeard = state.replacesDamagedStore;
    ask();
    listen(0);
  }

  /**
   * Members of a cluster can reach this peer from now on.
   *
   * @param handshakeNanos how long their first message may take. Only a peer without other founders
   *     waits for that: any other has shaken hands before it has its answers.
   */
  void listen(long handshakeNanos) {
    long nanos =
        Math.max(
            state.timing.electionTimeoutMinNanos(),
            HEARTBEATS_UNTIL_HEARD * state.timing.heartbeatNanos());
    listensUntilNanos =
        state.now()
            + Math.min(nanos, state.timing.electionTimeoutMaxNanos())
            + (founders.voters().size() == 1 ? handshakeNanos : 0);
  }

  /** Begins a round of questions. */
  private void ask() {
    question = state.newIdentity();
    emptyStores.clear();
    askedSinceNanos = state.now();
    nextRequestNanos = state.now();
  }

  /** No answer that was given so far counts. */
  private void askAfresh() {
    emptyBefore = null;
    others.clear();
    ask();
  }

  void request(Configuration members) {
    requested = true;
    founders = members;
    askAfresh();
  }

  /** Ends a request, and returns what it was waiting for. */
  String cancel() {
    List<PeerId> differing = answering(Holding.OTHER_FOUNDERS);
    String missing = "this peer is still starting";
    if (!differing.isEmpty()) {
      missing = differing + " have a different cluster.peers; it must be the same on every peer";
    } else if (!silent().isEmpty()) {
      missing =
          silent()
              + " did not report an empty data directory; every peer of cluster.peers must be"
              + " running, with the same cluster.id";
    }
    requested = false;
    founders = configured;
    askAfresh();
    return missing;
  }

  /** Why a request must be refused. */
  Optional<String> veto() {
    List<PeerId> restored = state.isRestored() ? List.of(state.self) : answering(Holding.BACKUP);
    if (!restored.isEmpty()) {
      return Optional.of(
          restored + " holds a restored backup, and bootstraps the cluster once all peers run");
    }
    boolean exists =
        leaderHeard
            || hearsCluster()
            || others.containsValue(Holding.CLUSTER_WITH_ASKER)
            || others.containsValue(Holding.CLUSTER_WITHOUT_ASKER);
    return exists
        ? Optional.of(
            "the cluster is already initialized, although "
                + state.self
                + " is empty. If a majority of the stores is lost, restore a backup")
        : Optional.empty();
  }

  /** Whether the first configuration belongs into an initial snapshot, and not into the log. */
  boolean beginsWithSnapshot() {
    return requested || (mode == BootstrapMode.FROM_SNAPSHOT && !state.isRestored());
  }

  private boolean awaitsRequest() {
    return mode == BootstrapMode.ON_REQUEST && !state.isRestored();
  }

  /** A member of a cluster sends to this peer, so this peer is or was a member too. */
  void clusterHeard(PeerId member) {
    heardMember = member;
    listensUntilNanos =
        state.now() + TIMEOUTS_WITHOUT_CLUSTER * state.timing.electionTimeoutMaxNanos();
  }

  /** Whether this peer writes the first entry, if nothing speaks against it. */
  private boolean founds() {
    if (requested || awaitsRequest()) {
      return requested;
    }
    boolean first = founders.voters().first().equals(state.self);
    boolean waits = founder != null && state.now() - founderAwaitedNanos < 0;
    return founders.isVoter(state.self)
        && (withoutSilentOnes || (!waits && (first || state.isRestored())));
  }

  long deadlineNanos() {
    return listens() && listensUntilNanos - nextRequestNanos < 0
        ? listensUntilNanos
        : nextRequestNanos;
  }

  /**
   * Asks the peers that have not answered.
   *
   * @return what the first entry says, when it is time for it
   */
  @Nullable Configuration tick() {
    leaderHeard |= state.leader() != null;
    if (!founders.isVoter(state.self)) {
      nextRequestNanos = state.now() + state.timing.electionTimeoutMaxNanos();
      return null; // waits to be added
    }
    boolean founds = founds();
    while (founds && isAnswered()) { // A founder without others has its answers at once.
      if (emptyStores.equals(emptyBefore)) {
        return firstConfiguration();
      }
      emptyBefore = new TreeMap<>(emptyStores);
      ask();
    }
    if (state.now() - nextRequestNanos >= 0) {
      nextRequestNanos =
          state.now()
              + (founds
                  ? HEARTBEATS_BETWEEN_REQUESTS * state.timing.heartbeatNanos()
                  : TIMEOUTS_BETWEEN_QUESTIONS * state.timing.electionTimeoutMaxNanos());
      for (PeerId peer : founders.voters()) {
        if (!peer.equals(state.self)) {
          Configuration told =
              requested || (state.isRestored() && mayJoin.contains(peer))
                  ? founders.withFounding(Configuration.RESTORED)
                  : founders;
          state.outbox.send(peer, new FoundingRequest(question, told, founds));
        }
      }
    }
    return null;
  }

  private boolean isAnswered() {
    if (!others.isEmpty() || leaderHeard || listens()) {
      return false;
    }
    if (beginsWithSnapshot() && !state.persist().isSettled()) {
      return false; // The snapshot names this store, so its identity must be durable first.
    }
    int answered = emptyStores.size() + 1;
    return answered == founders.voters().size()
        || (withoutSilentOnes
            && answered > founders.voters().size() / 2
            && !requested
            && state.now() - askedSinceNanos >= state.timing.electionTimeoutMinNanos());
  }

  private Configuration firstConfiguration() {
    Configuration first = founders.withFounding(state.newIdentity());
    for (PeerId peer : founders.voters()) {
      first = first.withStore(peer, emptyStores.getOrDefault(peer, Member.UNKNOWN_STORE));
    }
    return first.withStore(state.self, state.store());
  }

  /**
   * Another founder asks what this peer holds; it holds nothing, or a backup. The asker may have
   * been removed from a cluster that only this peer still hears.
   *
   * @return null while this peer has not listened long enough to tell, or goes first itself
   */
  @Nullable Holding answer(PeerId from, FoundingRequest request) {
    if (state.isRestored()) {
      return Holding.BACKUP;
    }
    boolean continuesTokens = request.founders().founding() == Configuration.RESTORED;
    boolean vetoed = request.founds() && !continuesTokens && (requested || awaitsRequest());
    if (vetoed || !agreesWith(request.founders())) {
      return Holding.OTHER_FOUNDERS;
    }
    if (hearsCluster() || state.replacesDamagedStore) {
      return Holding.CLUSTER_WITH_ASKER;
    }
    if (request.founds() && continuesTokens && founders.isVoter(state.self)) {
      // Two founders must not both succeed: the lower id goes on, and the other starts again.
      if (requested && state.self.compareTo(from) < 0) {
        return null;
      }
      askAfresh();
    }
    if (request.founds()) {
      founder = from;
      founderAwaitedNanos =
          state.now() + TIMEOUTS_BETWEEN_QUESTIONS * state.timing.electionTimeoutMaxNanos();
    }
    return listens() ? null : Holding.NOTHING;
  }

  /** The list of a peer that is configured to join lacks the peer itself. */
  private boolean agreesWith(Configuration told) {
    if (told.founding() != Configuration.RESTORED) {
      return told.equals(founders);
    }
    SortedMap<PeerId, Member> members = new TreeMap<>(told.members());
    boolean joins = !founders.isVoter(state.self) && members.remove(state.self) != null;
    return (joins || founders.isVoter(state.self)) && members.equals(founders.members());
  }

  private boolean listens() {
    return state.now() - listensUntilNanos < 0;
  }

  private boolean hearsCluster() {
    return heardMember != null && listens();
  }

  void onReply(Sender from, FoundingReply reply) {
    if (reply.question() != question || !founders.isVoter(from.peer())) {
      return;
    }
    if (reply.answer() == Holding.NOTHING) {
      others.remove(from.peer());
      emptyStores.put(from.peer(), from.store());
    } else {
      emptyStores.remove(from.peer());
      others.put(from.peer(), reply.answer());
    }
    if (reply.answer() == Holding.OTHER_FOUNDERS) {
      mayJoin.add(from.peer());
    }
  }

  /** Why this peer takes no part yet, and what an operator can do; for people. */
  String obstacle() {
    Set<Holding> found = EnumSet.noneOf(Holding.class);
    found.addAll(others.values());
    if (state.isRestored() && (hearsCluster() || found.contains(Holding.CLUSTER_WITH_ASKER))) {
      return "it holds a restored backup, but a cluster with this cluster.id is running; to join"
          + " that cluster, start this peer with an empty data directory. To replace it, restore"
          + " with a new cluster.id";
    }
    if (!founders.isVoter(state.self)) {
      return "it is waiting to be added to an existing cluster with 'holdfast member add', and "
          + EMPTY;
    }
    if (found.contains(Holding.CLUSTER_WITHOUT_ASKER)) {
      return "it is waiting to be added to an existing cluster with 'holdfast member add'";
    }
    if (leaderHeard || hearsCluster() || found.contains(Holding.CLUSTER_WITH_ASKER)) {
      return "its store is empty and the cluster already exists; it is waiting for the"
          + " leader to bring it up to date. If a majority of the stores is lost,"
          + " restore a backup";
    }
    if (found.contains(Holding.BACKUP)) {
      return state.isRestored()
          ? "the backup was restored on several peers: "
              + answering(Holding.BACKUP)
              + " hold it too; restore"
              + " it on one, and start the others with empty data directories"
          : "it is waiting for "
              + answering(Holding.BACKUP)
              + " to bootstrap the cluster from a backup";
    }
    if (awaitsRequest()) {
      return EMPTY;
    }
    if (found.contains(Holding.OTHER_FOUNDERS)) {
      // A peer that is configured to join gives the same answer, until it accepts a backup.
      return answering(Holding.OTHER_FOUNDERS)
          + " have either 'cluster.join = true', no 'cluster.auto-init = true', or a different list of initial peers;"
          + " check that cluster.peers is the same everywhere. "
          + (state.isRestored()
              ? "If it is, they need no change: they accept the backup shortly"
              : "If it is, start the peer with the restored backup, or run 'holdfast init'");
    }
    SortedSet<PeerId> silent = silent();
    if (silent.isEmpty()) {
      return "the cluster is bootstrapping";
    }
    return "a new cluster bootstraps once all its initial peers are running; it is"
        + " waiting for "
        + silent
        + ". If they are also new and cannot be started, 'holdfast server --found'"
        + " (cluster.found = true) bootstraps without them; never do so if one of them may hold data";
  }

  private SortedSet<PeerId> silent() {
    SortedSet<PeerId> silent = new TreeSet<>(founders.voters());
    silent.removeAll(emptyStores.keySet());
    silent.remove(state.self);
    return silent;
  }

  private List<PeerId> answering(Holding answer) {
    return others.keySet().stream().filter(peer -> others.get(peer) == answer).toList();
  }
}
