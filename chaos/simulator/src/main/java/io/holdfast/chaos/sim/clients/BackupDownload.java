package io.holdfast.chaos.sim.clients;

import io.holdfast.api.Reply;
import io.holdfast.chaos.sim.cluster.Backup;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.service.PeerService;
import io.holdfast.service.backup.BackupException;
import io.holdfast.service.backup.BackupHeader;
import io.holdfast.service.backup.BackupReader;
import io.holdfast.service.backup.BackupSink;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Downloads a backup from any peer, slowly, so that the state changes meanwhile. It must contain
 * everything that was applied before the request, and be the state at the index that it names.
 */
public final class BackupDownload implements BackupSink {
  private static final long TIMEOUT_MILLIS = 400;
  private static final int PIECE_MILLIS_MAX = 30;

  private final SimWorld world;
  private final ServicePeer peer;
  private final Ledger ledger;
  private final Random choices;
  private final Consumer<Backup> then;
  private final long neededIndex;
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();
  private String digest = "";
  private boolean ready = true;
  private boolean over;

  private BackupDownload(
      SimWorld world, ServicePeer peer, Ledger ledger, Random choices, Consumer<Backup> then) {
    this.world = world;
    this.peer = peer;
    this.ledger = ledger;
    this.neededIndex = ledger.appliedIndex();
    this.choices = choices;
    this.then = then;
  }

  /** Tries one peer after another until a download is complete. */
  public static void start(SimWorld world, Cluster cluster, Random choices, Consumer<Backup> then) {
    ServicePeer peer = cluster.peers().get(choices.nextInt(cluster.peers().size()));
    BackupDownload download = new BackupDownload(world, peer, cluster.ledger(), choices, then);
    boolean asked = peer.isUp() && peer.service().backup("simulated", download);
    world.afterMillis(
        asked ? TIMEOUT_MILLIS : PIECE_MILLIS_MAX,
        () -> {
          if (!download.over) {
            download.over = true;
            start(world, cluster, choices, then);
          }
        });
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public boolean isCancelled() {
    return over;
  }

  @Override
  public void begin(BackupHeader header) {
    digest = peer.machine().stateDigest();
    long index = header.last().index();
    if (index < neededIndex || index != peer.core().appliedIndex()) {
      world.violate(
          "backup",
          "%s begins a backup up to %s; it has applied %d, and %d was applied before the request"
              .formatted(peer.id(), header.last(), peer.core().appliedIndex(), neededIndex));
    }
  }

  @Override
  public void bytes(byte[] bytes) {
    file.writeBytes(bytes);
    ready = false;
    PeerService service = peer.service();
    world.afterMillis(
        choices.nextInt(PIECE_MILLIS_MAX),
        () -> {
          ready = true;
          service.wake();
        });
  }

  @Override
  public void end() {
    try {
      BackupReader.Backup read = read(file.size());
      checkRejected(file.size() - 1);
      checkRejected(file.size() + 1);
      if (!read.machine().stateDigest().equals(digest)) {
        world.violate(
            "backup", peer.id() + " sent a state that differs from " + read.header().last());
      }
      world.coverage().mark("backup: from a " + (peer.isReadyLeader() ? "leader" : "follower"));
      over = true;
      then.accept(new Backup(world, ledger, read.header(), read.machine()));
    } catch (BackupException refused) {
      world.violate("backup", peer.id() + " sent a damaged backup: " + refused.getMessage());
    }
  }

  private BackupReader.Backup read(int length) throws BackupException {
    byte[] bytes = Arrays.copyOf(file.toByteArray(), length);
    return BackupReader.read(Path.of("backup"), new ByteArrayInputStream(bytes));
  }

  private void checkRejected(int length) {
    try {
      read(length);
      world.violate("backup", "a backup of " + file.size() + " bytes is accepted with " + length);
    } catch (BackupException expected) {
      // The file is damaged.
    }
  }

  /** The next peer is asked after the timeout. */
  @Override
  public void failed(Reply.Failed why) {
    world.note(peer.id(), () -> "refuses a backup: " + why.message());
  }
}
