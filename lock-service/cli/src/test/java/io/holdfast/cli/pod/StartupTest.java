package io.holdfast.cli.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.Folders;
import io.holdfast.server.OfflineRestore;
import io.holdfast.server.backup.DirectoryBackup;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.config.ConfigSources;
import io.holdfast.server.storage.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Generated lives of a set, with real volumes, stores and configuration checks. The cluster is a
 * model: pods that agree get a copy of a store. StatefulSetTest runs the peers.
 */
@Tag("slow")
class StartupTest {
  private static final int STEPS = 30;

  @TempDir private Path folder;
  private Path sample;
  private int replicas;
  private Restore requested = Restore.NONE;
  private OptionalLong founded = OptionalLong.empty();
  private long lastNumber;
  private final Set<Long> completed = new HashSet<>();
  private final Map<Integer, Set<Path>> stores = new HashMap<>();
  private final List<String> story = new ArrayList<>();

  private enum Event {
    RESTART,
    RESTART_WITHOUT_API,
    LOSE_DISK,
    LOSE_ALL_DISKS,
    GARBLE_IDENTITY,
    REQUEST_RESTORE,
    DROP_VALUES,
    APPLY_OLD_VALUES
  }

  @BeforeEach
  void writeASampleStore() throws Exception {
    sample = folder.resolve("sample");
    OfflineRestore.withoutBackup(
        config(List.of("peer.id=1", "cluster.peers=1=localhost:1:2", "data.dir=" + sample)));
    DirectoryBackup.save(sample, folder.resolve("backup"));
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, 2", "1, 3", "3, 4", "3, 5"})
  void aPodStartsWithValidSettingsAndNeverBeginsAgain(int pods, long seed) throws Exception {
    replicas = pods;
    Random random = new Random(seed);
    startAll();
    for (int step = 0; step < STEPS; step++) {
      Event event = Event.values()[random.nextInt(Event.values().length)];
      int pod = random.nextInt(replicas);
      story.add(event + " " + pod);
      happen(event, pod, random);
      startAll();
    }
    assertThat(completed).as("%s", story).hasSizeGreaterThan(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "peer-1", "peer-101"})
  void aStoreThatWasRestoredByHandIsUsed(String directory) throws Exception {
    replicas = 3;
    Path store = disk(0).resolve(directory);
    copySample(store);

    Startup startup = startup(0);
    Config config = startup.configOf(startup.withoutLeader(situation()).orElseThrow());

    assertThat(config.get(ConfigKeys.DATA_DIR)).isEqualTo(store);
    assertThat(config.get(ConfigKeys.CLUSTER_JOIN)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "peer-1/damaged-1-seg-00000001.db"})
  void aSinglePodWhoseVolumeOnlyTellsOfAClusterWaits(String trace) throws Exception {
    replicas = 1;
    Files.createDirectories(disk(0).resolve("peer-1"));
    Files.writeString(disk(0).resolve(trace), "1\n1=locks-0.peers.test.svc:7800:7070\ntrue\n");

    assertThat(startup(0).withoutLeader(situation())).isEmpty();
    assertThat(story).singleElement().asString().contains("restore");
  }

  @Test
  void withoutTheApiServerAPodDoesNotAssumeThatItIsAlone() throws Exception {
    copySample(disk(0).resolve("peer-1"));

    Config config = startup(0).configOf(startup(0).withoutApi().orElseThrow());

    assertThat(config.get(ConfigKeys.CLUSTER_JOIN)).isTrue();
    assertThat(config.get(ConfigKeys.CLUSTER_PEERS).byId()).hasSize(2);
  }

  @Test
  void aRestoreWaitsUntilItsBackupIsWhole() throws Exception {
    replicas = 1;
    requested = new Restore(1, Restore.Source.BACKUP, 0);
    Path upload = disk(0).resolve("restore-1.backup");
    assertThat(startup(0).withoutLeader(situation())).isEmpty();
    Files.write(upload, Arrays.copyOf(Files.readAllBytes(folder.resolve("backup")), 40));
    assertThat(startup(0).withoutLeader(situation())).isEmpty();
    assertThat(String.join("\n", story))
        .contains("copy the backup to locks-0:" + upload, "truncated");

    Files.write(upload, Files.readAllBytes(folder.resolve("backup")));
    assertThat(startup(0).withoutLeader(situation())).isPresent();
  }

  private void happen(Event event, int pod, Random random) throws Exception {
    switch (event) {
      case RESTART -> {}
      case RESTART_WITHOUT_API -> {
        Optional<Identity> identity = startup(pod).withoutApi();
        assertThat(identity.isPresent() || !hasCurrentStore(pod)).as("%s", story).isTrue();
        if (identity.isPresent()) {
          check(pod, identity.get());
        }
      }
      case LOSE_DISK -> loseDisk(pod);
      case LOSE_ALL_DISKS -> {
        for (int each = 0; each < replicas; each++) {
          loseDisk(each);
        }
      }
      case GARBLE_IDENTITY -> garble(new Volume(disk(pod)).home(founded.orElse(0)), random);
      case REQUEST_RESTORE -> {
        List<Restore.Source> sources = List.of(Restore.Source.values());
        requested = new Restore(++lastNumber, sources.get(random.nextInt(sources.size())), pod);
        Files.copy(folder.resolve("backup"), new Volume(disk(pod)).backup(lastNumber));
      }
      case DROP_VALUES -> requested = Restore.NONE;
      case APPLY_OLD_VALUES ->
          requested =
              new Restore(random.nextLong(founded.orElse(0) + 1), Restore.Source.NOTHING, pod);
    }
  }

  private void garble(Path home, Random random) throws IOException {
    Path file = Files.createDirectories(home).resolve("identity");
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    switch (random.nextInt(3)) {
      case 0 -> bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length + 1));
      case 1 -> random.nextBytes(bytes);
      default -> bytes = new byte[0];
    }
    Files.write(file, bytes);
  }

  private void loseDisk(int pod) throws IOException {
    Folders.delete(disk(pod));
    stores.remove(pod);
  }

  private boolean hasCurrentStore(int pod) throws IOException {
    Volume volume = new Volume(disk(pod));
    return Stores.holdsData(volume.home(volume.lastRestore()).resolve("peer-" + (pod + 1)));
  }

  /** Starts every pod without a leader, and lets them form a cluster if Raft would. */
  private void startAll() throws Exception {
    Map<Integer, Identity> started = new HashMap<>();
    for (int pod = 0; pod < replicas; pod++) {
      boolean resumes =
          hasCurrentStore(pod) && situation().restore() <= new Volume(disk(pod)).lastRestore();
      Optional<Identity> identity = startup(pod).withoutLeader(situation());
      assertThat(identity.isPresent() || !resumes).as("%s", story).isTrue();
      if (identity.isPresent()) {
        check(pod, identity.get());
        started.put(pod, identity.get());
        if (completed.contains(identity.get().restore())) {
          assertThat(hasCurrentStore(pod)).as("restored twice: %s", story).isEqualTo(resumes);
        }
      }
      assertThat(stores.getOrDefault(pod, Set.of()).stream().filter(Files::notExists))
          .as("deleted: %s", story)
          .isEmpty();
    }
    if (started.size() == replicas && formACluster(started)) {
      for (int pod = 0; pod < replicas; pod++) {
        catchUp(pod, started.get(pod));
      }
    }
  }

  private void check(int pod, Identity identity) throws Exception {
    Config config = startup(pod).configOf(identity);
    assertThat(identity.restore()).as("%s", story).isGreaterThanOrEqualTo(founded.orElse(0));
    assertThat(config.get(ConfigKeys.CLUSTER_JOIN)).as("%s", story).isEqualTo(!completed.isEmpty());
    assertThat(config.get(ConfigKeys.CLUSTER_ID))
        .isEqualTo(identity.restore() == 0 ? "locks" : "locks.restore-" + identity.restore());
  }

  private boolean formACluster(Map<Integer, Identity> started) throws IOException {
    Set<Long> restores = new HashSet<>();
    int withData = 0;
    for (int pod = 0; pod < replicas; pod++) {
      restores.add(started.get(pod).restore());
      withData += hasCurrentStore(pod) ? 1 : 0;
    }
    long restore = started.get(0).restore();
    boolean bootstraps = !completed.contains(restore) && withData == (restore == 0 ? 0 : 1);
    return restores.size() == 1 && (bootstraps || withData > replicas / 2);
  }

  private void catchUp(int pod, Identity identity) throws Exception {
    Path data = startup(pod).configOf(identity).get(ConfigKeys.DATA_DIR);
    if (!Files.exists(data)) {
      copySample(data);
    }
    stores.computeIfAbsent(pod, unused -> new HashSet<>()).add(data);
    new Volume(disk(pod)).remember(identity);
    founded = OptionalLong.of(identity.restore());
    completed.add(identity.restore());
  }

  private void copySample(Path target) throws IOException {
    Files.createDirectories(target);
    try (Stream<Path> files = Files.list(sample)) {
      for (Path file : files.toList()) {
        Files.createLink(target.resolve(file.getFileName()), file); // which nothing writes to
      }
    }
  }

  private Situation situation() {
    return new Situation(replicas, requested, founded);
  }

  private Path disk(int pod) throws IOException {
    return Files.createDirectories(folder.resolve("disk-" + pod));
  }

  private Startup startup(int pod) throws IOException {
    return new Startup(
        new Place("locks", pod, "peers.test.svc"),
        new Volume(disk(pod)),
        StartupTest::config,
        story::add);
  }

  private static Config config(List<String> settings) throws ConfigException {
    List<String> flags =
        new ArrayList<>(
            List.of("cluster.id=locks", "peer.trust-network=true", "auth.enabled=false"));
    flags.addAll(settings);
    return Config.load(new ConfigSources(Optional.empty(), Map.of(), flags));
  }
}
