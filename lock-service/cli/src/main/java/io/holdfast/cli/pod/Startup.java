package io.holdfast.cli.pod;

import io.holdfast.cli.cluster.Folders;
import io.holdfast.server.OfflineRestore;
import io.holdfast.server.backup.BackupRestore;
import io.holdfast.server.backup.DirectoryBackup;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.storage.DurableFile;
import io.holdfast.server.storage.Stores;
import io.holdfast.service.backup.BackupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides as which peer a pod starts while no leader can tell it, and carries out a restore. The
 * pod's peer must not be running. An empty cluster is bootstrapped only if neither the API server
 * nor the volume knows of an earlier one.
 */
final class Startup {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.pod");

  private static final int CLUSTER_ID_CHARS_MAX = 64;

  private static final String EMPTY =
      "this disk is empty and no leader responds. If the disks of a majority are lost, restore a"
          + " backup, a surviving volume or an empty state with the chart's values restore.*"
          + " (docs/kubernetes.md)";

  private final Place place;
  private final Volume volume;
  private final Pod.Configurer configurer;
  private final Consumer<String> report;

  /**
   * @param report takes the reason why the pod does not serve yet
   */
  Startup(Place place, Volume volume, Pod.Configurer configurer, Consumer<String> report) {
    this.place = place;
    this.volume = volume;
    this.configurer = configurer;
    this.report = report;
  }

  /** Moves the volume on to the newest restore that is known, and returns its number. */
  long enter(Situation situation) throws IOException {
    long restore = Math.max(situation.restore(), volume.lastRestore());
    volume.enter(restore);
    return restore;
  }

  /** Empty while the pod must wait. */
  Optional<Identity> withoutLeader(Situation situation) throws IOException, ConfigException {
    long restore = enter(situation);
    Optional<Identity> known = fromVolume(restore, situation.replicas());
    if (known.isPresent()) {
      return known;
    }
    boolean joins =
        restore > 0
            || situation.founded().isPresent()
            || volume.remembered(restore).isPresent()
            || volume.peerWithData(restore, place).isPresent();
    Identity first =
        Identity.amongPods(place, situation.replicas(), restore, Identity.number(place, 0), joins);
    Restore requested = situation.requested();
    if (situation.awaits(restore) && requested.number() == restore) {
      if (requested.pod() == place.ordinal()) {
        return restore(first, requested.from()) ? Optional.of(first) : Optional.empty();
      }
      report.accept("restore " + restore + " waits for " + place.other(requested.pod()).name());
    } else if (joins) {
      report.accept(EMPTY);
    }
    // With others, the peer runs: it accepts a restored backup from one of them, or a leader.
    return joins && situation.replicas() == 1 ? Optional.empty() : Optional.of(first);
  }

  /**
   * Without the API server, a pod can only resume what its volume holds. Unless it remembers the
   * members, it assumes that there are others: only a lone peer bootstraps without asking anyone.
   */
  Optional<Identity> withoutApi() throws IOException {
    return fromVolume(volume.lastRestore(), 2);
  }

  private Optional<Identity> fromVolume(long restore, int replicas) throws IOException {
    Optional<Identity> remembered =
        volume.remembered(restore).filter(it -> it.isAt(place) && isValid(it));
    if (remembered.isPresent()) {
      return remembered;
    }
    return volume
        .peerWithData(restore, place)
        .map(peer -> Identity.amongPods(place, replicas, restore, peer, true))
        .filter(this::isValid);
  }

  /** A lone peer has nobody to get a lost store from. */
  private boolean isValid(Identity identity) {
    try {
      Config config = configOf(identity);
      return config.get(ConfigKeys.CLUSTER_PEERS).byId().size() > 1
          || Stores.canResume(config.get(ConfigKeys.DATA_DIR));
    } catch (ConfigException garbled) {
      return false;
    }
  }

  /** The configuration of the peer. */
  Config configOf(Identity identity) throws ConfigException {
    return configOf(identity, volume.data(identity.restore(), identity.peer()));
  }

  private Config configOf(Identity identity, Path data) throws ConfigException {
    List<String> settings = new ArrayList<>();
    settings.add("peer.id=" + identity.peer());
    settings.add("cluster.peers=" + identity.peers());
    settings.add("data.dir=" + data);
    if (identity.restore() > 0) {
      // Another ID keeps the peers of earlier clusters out.
      String suffix = ".restore-" + identity.restore();
      String id = configurer.with(settings).get(ConfigKeys.CLUSTER_ID);
      int kept = Math.min(id.length(), CLUSTER_ID_CHARS_MAX - suffix.length());
      settings.add("cluster.id=" + id.substring(0, kept) + suffix);
    }
    settings.add("cluster.join=" + identity.joins());
    return configurer.with(settings);
  }

  /** The store gets its name only when it is complete, so an interrupted restore begins again. */
  private boolean restore(Identity as, Restore.Source from) throws IOException, ConfigException {
    long number = as.restore();
    Path work = volume.home(number).resolve("partial");
    Path store = work.resolve("store");
    Folders.delete(work);
    try {
      Config config = configOf(as, store);
      BackupRestore.Outcome outcome =
          switch (from) {
            case BACKUP -> OfflineRestore.restore(uploaded(number), config);
            case VOLUME -> OfflineRestore.restore(rescued(number, work), config);
            case NOTHING -> OfflineRestore.withoutBackup(config);
          };
      Path data = volume.data(number, as.peer());
      Folders.delete(data); // It holds no data, or the pod would have resumed it.
      DurableFile.rename(store, data);
      volume.remember(as);
      LOG.info("restore {} is written; tokens continue above {}", number, outcome.tokenFloor());
      return true;
    } catch (BackupException refused) {
      report.accept("restore " + number + " is waiting: " + refused.getMessage());
      return false;
    } finally {
      Folders.delete(work);
    }
  }

  private Path uploaded(long restore) throws BackupException {
    Path file = volume.backup(restore);
    if (!Files.exists(file)) {
      throw new BackupException("copy the backup to " + place.name() + ":" + file);
    }
    return file;
  }

  private Path rescued(long restore, Path work) throws BackupException, IOException {
    Optional<Path> store = volume.storeBefore(restore, place);
    if (store.isEmpty()) {
      throw new BackupException(
          "the volume of " + place.name() + " holds no data; change restore.pod or restore.from");
    }
    DurableFile.createDirectories(work);
    Path file = work.resolve("backup");
    DirectoryBackup.save(store.get(), file);
    return file;
  }
}
