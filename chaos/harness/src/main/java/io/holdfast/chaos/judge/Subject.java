package io.holdfast.chaos.judge;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.Expiry;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What judging a run needs to know of its system. The run's folder keeps name and capabilities, so
 * a stored run can be judged without the system on the class path.
 */
record Subject(
    Set<Capability> capabilities,
    Workloads workloads,
    Optional<SystemUnderTest> system,
    Expiry expiry) {
  private static final String FILE = "system.json";

  /** What a folder without that file holds. */
  private static final Stored DEFAULT = new Stored("holdfast", List.of(Capability.values()), null);

  /**
   * @param freesAfter null in runs of earlier versions
   */
  record Stored(String name, List<Capability> capabilities, @Nullable FreesAfter freesAfter) {}

  record FreesAfter(int ttls, long millis) {}

  /** The subject of a new run, which is saved in its folder. */
  static Subject save(RunSettings settings) throws IOException {
    Set<Capability> capabilities = settings.driver().capabilities();
    Expiry expiry = settings.system().expiry();
    RunFolder.writeJson(
        settings.folder().resolve(FILE),
        new Stored(
            settings.system().name(),
            capabilities.stream().sorted().toList(),
            new FreesAfter(expiry.ttls(), expiry.delay().toMillis())));
    return new Subject(
        capabilities, Workloads.with(settings.workloads()), Optional.of(settings.system()), expiry);
  }

  /** The subject of a stored run. */
  static Subject read(RunFolder folder) throws IOException {
    Path file = folder.path().resolve(FILE);
    Stored stored =
        Files.exists(file) ? new ObjectMapper().readValue(file.toFile(), Stored.class) : DEFAULT;
    Optional<SystemUnderTest> system =
        SystemUnderTest.installed().stream()
            .filter(it -> it.name().equals(stored.name()))
            .findFirst();
    return new Subject(
        Set.copyOf(stored.capabilities()),
        Workloads.with(system.map(SystemUnderTest::workloads).orElse(List.of())),
        system,
        Optional.ofNullable(stored.freesAfter())
            .map(it -> new Expiry(it.ttls(), Duration.ofMillis(it.millis())))
            .orElse(Expiry.PROMPT));
  }

  List<Workload> workloadsOf(RunRecord run) throws IOException {
    List<Workload> used = new ArrayList<>();
    for (String name : run.settings().workloads()) {
      String unknown = "the run uses an unknown workload: " + name;
      used.add(workloads.named(name).orElseThrow(() -> new IOException(unknown)));
    }
    return used;
  }
}
