package io.holdfast.service;

import io.holdfast.api.RequestMessage;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.raft.driver.InitOutcome;
import io.holdfast.service.admission.PeerState;
import io.holdfast.service.backup.BackupSink;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.events.PastEvents;
import io.holdfast.service.history.HistoryPage;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.metrics.Minute;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The peer behind a gateway, as the gateway needs it. All methods may be called by any thread. */
public interface PeerPort {
  /**
   * Hands requests to the peer, which will answer each of them once, with its id.
   *
   * @param principal who asks; empty if clients need no credentials
   * @param requests in the order of their arrival; checked by the protocol's rules
   * @return false if the peer has too much to do; then none of them was taken
   */
  boolean submit(ClientChannel client, String principal, List<RequestMessage> requests);

  /** A stream is open. It must learn who leads, and when the peer stops. */
  void opened(ClientChannel client);

  /** Forgets a client: its watches, waits and attachments. Its requests run on, unanswered. */
  void closed(ClientChannel client);

  /** A client that was not ready is ready again. */
  void resumed(ClientChannel client);

  /**
   * Makes the digest of the replicated state.
   *
   * @param taker is given the digest, on the peer's loop; it must return at once
   * @return false if the peer has too much to do; then the taker is not called
   */
  boolean stateDigest(Consumer<StateDigest> taker);

  /**
   * Makes a backup.
   *
   * @return false if the peer has too much to do; then nothing is given to the sink
   */
  boolean backup(BackupSink sink);

  /**
   * Bootstraps the cluster if all configured peers are empty. Its tokens start above the index of
   * the outcome.
   *
   * @param taker is given the outcome, on the peer's loop; it must return at once
   * @return false if the peer has too much to do; then the taker is not called
   */
  boolean initialize(Consumer<InitOutcome> taker);

  /** A sink of a backup that was not ready is ready again, or wants no more. */
  void backupResumed();

  /** {@code host:port} where clients reach the members, as far as this peer knows. */
  List<String> clientAddresses();

  /** The identity of the cluster; empty while this peer does not know it. */
  default Optional<String> clusterIdentity() {
    return Optional.empty();
  }

  /** The number of locks in this peer's state, including free ones. */
  default long lockCount() {
    return 0;
  }

  /** The cluster's limits as far as this peer has applied them, whatever it is configured with. */
  default LimitsInForce limits() {
    return LimitsInForce.DEFAULTS;
  }

  /** What happened in each minute of the last hour, the newest last. */
  List<Minute> recentMinutes();

  /**
   * Finds what happened to a lock lately.
   *
   * @param before only events below this log index
   * @param taker is given the events, on the peer's loop; it must return at once
   * @return false if the peer has too much to do; then the taker is not called
   */
  boolean pastEvents(String lock, long before, Consumer<PastEvents> taker);

  /**
   * Reads a page of a lock's history.
   *
   * @param taker is given the page, on any thread; it must return at once
   * @return false if the peer has too much to do; then the taker is not called
   */
  boolean history(HistoryQuery query, Consumer<HistoryPage> taker);

  /** The state of the peer. */
  PeerState state();

  /** Whether this peer leads or knows who does, even if it is too far behind to be ready. */
  default boolean knowsLeader() {
    return state().ready();
  }

  /** Why another peer must not stop yet although this one is ready; empty once it may. */
  default Optional<String> rolloutObstacle() {
    return Optional.empty();
  }
}
