package io.holdfast.chaos.mutation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A source file that may be mutated.
 *
 * @param path relative to the checkout
 */
record SourceFile(String path) {
  private static final String SOURCES = "/src/main/java/io/holdfast/";

  private static final List<String> FOLDERS =
      List.of(
          "lock-service/raft" + SOURCES + "raft",
          "lock-service/locks" + SOURCES + "locks",
          "lock-service/service" + SOURCES + "service",
          "lock-service/server" + SOURCES + "server/storage",
          "lock-service/client" + SOURCES + "client/internal");

  /**
   * Packages and classes with threads, real I/O, tools or diagnostics. This is a list, and not
   * measured, so that a sample does not depend on the simulator.
   */
  static final Set<String> NOT_SIMULATED =
      Set.of(
          "client.internal.common.ClientLog",
          "client.internal.manual",
          "client.internal.net",
          "raft.driver.NodeRunner",
          "server.storage.DurableFile",
          "server.storage.HeldLocks",
          "server.storage.LocalDiskFiles",
          "server.storage.MapDbLogStorage",
          "server.storage.PatientDisk",
          "server.storage.Scrubber",
          "server.storage.SerialWorker",
          "server.storage.StoppedStore",
          "server.storage.StorageInspection",
          "server.storage.StorageSettings",
          "server.storage.Stores",
          "server.storage.UncachedDisk",
          "server.storage.testing",
          "service.metrics.PeerMetrics");

  /**
   * The files of Raft, the locks, the service, storage and the client's core that are simulated.
   */
  static List<SourceFile> simulated(Path checkout) throws IOException {
    return all(checkout).stream()
        .filter(file -> NOT_SIMULATED.stream().noneMatch(file::isIn))
        .toList();
  }

  static List<SourceFile> all(Path checkout) throws IOException {
    List<SourceFile> found = new ArrayList<>();
    for (String folder : FOLDERS) {
      try (Stream<Path> files = Files.walk(checkout.resolve(folder))) {
        files
            .map(file -> checkout.relativize(file).toString())
            .filter(path -> path.endsWith(".java") && !path.endsWith("-info.java"))
            .sorted()
            .forEach(path -> found.add(new SourceFile(path)));
      }
    }
    return found;
  }

  boolean isIn(String packageOrClass) {
    return (name() + ".").startsWith(packageOrClass + ".");
  }

  /** The name of its class below {@code io.holdfast}, such as {@code raft.core.LeaderRole}. */
  String name() {
    return path.substring(path.indexOf(SOURCES) + SOURCES.length(), path.lastIndexOf('.'))
        .replace('/', '.');
  }

  /** The folder of its Maven module, such as {@code lock-service/raft}. */
  String module() {
    return path.substring(0, path.indexOf(SOURCES));
  }

  String className() {
    return "io.holdfast." + name();
  }
}
