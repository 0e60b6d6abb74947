package io.holdfast.raft.driver;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StateMachine;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps a cluster with an initial snapshot, and answers an operator's request to do so.
 *
 * <p>Nothing is stored before all initial members have reported that they are empty, and the
 * snapshot holds the state, the members and the cluster's identity at once. So an interrupted
 * bootstrap leaves either a cluster or an empty peer. A request expires, or a peer that returns
 * much later would complete it unattended.
 */
final class Initializer {
  private static final long REQUEST_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);
  private static final int REQUEST_ELECTION_TIMEOUTS = 3;

  private final RaftCore core;
  private final LogStorage storage;
  private final RaftNodeSettings settings;

  /** Receives the outcome of the pending request; null if there is none. */
  private @Nullable Consumer<InitOutcome> requester;

  private long expiresNanos;

  /** The initial snapshot, while storage writes it. */
  private SnapshotDescriptor.@Nullable Draft draft;

  Initializer(RaftCore core, LogStorage storage, RaftNodeSettings settings) {
    this.core = core;
    this.storage = storage;
    this.settings = settings;
  }

  void request(Configuration members, Consumer<InitOutcome> callback) {
    Optional<String> refusal =
        core.degradedReason()
            .or(() -> settings.bootstrap().refusal().map(why -> core.bootstrapVeto().orElse(why)));
    if (refusal.isPresent()) {
      callback.accept(new InitOutcome.Refused(refusal.get()));
    } else if (requester != null || core.pendingBootstrap().isPresent()) {
      callback.accept(new InitOutcome.Unavailable("another initialization is in progress"));
    } else {
      requester = callback;
      long timeouts = REQUEST_ELECTION_TIMEOUTS * settings.timing().electionTimeoutMaxNanos();
      expiresNanos = core.nowNanos() + Math.max(REQUEST_NANOS_MIN, timeouts);
      core.requestBootstrap(members);
      tick();
    }
  }

  /** Writes the snapshot when the core asks for it, and ends a request that cannot succeed. */
  void tick() {
    Optional<Configuration> first = core.pendingBootstrap();
    if (first.isPresent()) {
      if (draft == null) {
        write(first.get());
      }
    } else if (requester != null) {
      Optional<String> veto = core.bootstrapVeto();
      if (veto.isPresent()) {
        core.cancelBootstrap();
        answer(new InitOutcome.Refused(veto.get()));
      } else if (core.nowNanos() - expiresNanos >= 0) {
        answer(new InitOutcome.Unavailable(core.cancelBootstrap()));
      }
    }
  }

  private void write(Configuration first) {
    BootstrapPolicy.InitialSnapshot initial = settings.bootstrap().initialSnapshot().get();
    draft = new SnapshotDescriptor.Draft(initial.last(), first, initial.last());
    LogStorage.SnapshotWriter writer = storage.writeSnapshot(draft);
    int chunkBytes = settings.snapshots().chunkBytes();
    try (StateMachine.SnapshotView view = initial.view()) {
      byte[] chunk = view.nextChunk(chunkBytes);
      while (chunk != null) {
        if (chunk.length > 0) {
          writer.write(chunk);
        }
        chunk = view.nextChunk(chunkBytes);
      }
    }
    writer.finish(null);
  }

  /** Returns whether this was the initial snapshot. No other is written meanwhile. */
  boolean saved(SnapshotDescriptor snapshot) {
    if (draft == null) {
      return false;
    }
    draft = null;
    core.bootstrapped(snapshot);
    answer(new InitOutcome.Initialized(snapshot.last().index()));
    return true;
  }

  void rejected(SnapshotDescriptor.Draft rejected, String reason) {
    if (rejected.equals(draft)) {
      draft = null;
      core.cancelBootstrap();
      answer(new InitOutcome.Unavailable("the first state cannot be stored: " + reason));
    }
  }

  /** The peer stops participating. */
  void abort(String reason) {
    answer(draft == null ? new InitOutcome.Unavailable(reason) : new InitOutcome.Unknown(reason));
  }

  private void answer(InitOutcome outcome) {
    Consumer<InitOutcome> waiting = requester;
    requester = null;
    if (waiting != null) {
      waiting.accept(outcome);
    }
  }
}
