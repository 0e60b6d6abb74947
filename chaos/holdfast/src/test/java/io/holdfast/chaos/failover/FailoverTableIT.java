package io.holdfast.chaos.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.failover.Programs.Language;
import io.holdfast.cli.cluster.Folders;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Faults of one peer by set-ups, clients and cluster sizes, all with default settings. Each cluster
 * starts once, and all cells that can share a fault do.
 *
 * <p>The properties {@code holdfast.failover.peers}, {@code .faults}, {@code .setups} and {@code
 * .clients} choose cells, by the words of the table. The table and the logs stay in {@code
 * target/failover}.
 */
@Tag("slow")
@Tag("nightly")
class FailoverTableIT {
  private static final Path OUT = Path.of("target/failover").toAbsolutePath();

  /** Maven redirects {@code System.err} to a file. */
  private static final PrintStream CONSOLE =
      new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

  private final List<Integer> sizes = Choices.of("peers", List.of(3, 5));
  private final List<Fault> faults = Choices.of("faults", List.of(Fault.values()));
  private final List<SetUp> setUps = Choices.of("setups", List.of(SetUp.values()));
  private final List<Language> languages = Choices.of("clients", List.of(Language.values()));
  private final List<Driver> drivers = new ArrayList<>();
  private final List<Row> rows = new ArrayList<>();

  @Test
  void noHealthyClientLosesALeaseOrATryWhenOnePeerFails(@TempDir Path work)
      throws IOException, InterruptedException {
    Folders.delete(OUT);
    Files.createDirectories(OUT);
    Path gatedFsync = Programs.gatedFsync(work);
    List<SetUp> plain = setUps.stream().filter(it -> it != SetUp.TLS).toList();
    try {
      for (Language language : languages) {
        drivers.add(Driver.start(language, work, OUT));
      }
      for (int size : sizes) {
        if (!plain.isEmpty()) {
          String name = size + "-plain";
          run(
              new Cluster(size, /* isSecured= */ false, gatedFsync, work.resolve(name)),
              name,
              plain);
        }
        if (setUps.contains(SetUp.TLS)) {
          String name = size + "-tls";
          run(
              new Cluster(size, /* isSecured= */ true, gatedFsync, work.resolve(name)),
              name,
              List.of(SetUp.TLS));
        }
      }
    } finally {
      drivers.forEach(driver -> driver.process().close());
      Files.writeString(OUT.resolve("table.txt"), Row.table(rows));
      CONSOLE.print(Row.table(rows));
    }

    assertThat(rows).hasSize(sizes.size() * faults.size() * setUps.size() * languages.size());
    assertThat(rows.stream().flatMap(row -> row.failures().stream())).isEmpty();
  }

  private void run(Cluster cluster, String name, List<SetUp> served)
      throws IOException, InterruptedException {
    try (cluster) {
      try {
        for (Fault fault : faults) {
          CONSOLE.println("cluster " + name + ": " + Choices.word(fault));
          List<Row> round = new Round(cluster, fault, served, drivers).run();
          round.forEach(row -> row.failures().forEach(CONSOLE::println));
          rows.addAll(round);
        }
      } finally {
        cluster.processes().collect(OUT.resolve(name));
      }
    }
  }
}
