package io.holdfast.compatibility;

import io.holdfast.cli.cluster.Folders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Records a release for the tests of later builds; see docs/internals/releasing.md. It records the
 * Holdfast that is on its class path.
 */
public final class Recorder {
  private Recorder() {}

  /**
   * @param arguments the release's tag, and optionally its built checkout if that is not this one
   */
  public static void main(String[] arguments) throws Exception {
    if (arguments.length < 1 || arguments.length > 2) {
      throw new IllegalArgumentException("usage: Recorder TAG [CHECKOUT]");
    }
    Release former = Release.last();
    Release release = new Release(arguments[0]);
    Path checkout = arguments.length == 2 ? Path.of(arguments[1]) : Release.CHECKOUT;
    Files.createDirectory(release.file("")); // A recording is never replaced.
    Path scratch = Files.createTempDirectory("holdfast-recorder");
    try {
      recordStores(release, scratch);
      recordInterfaces(release, checkout, scratch);
    } finally {
      Folders.delete(scratch);
    }
    try (Stream<Path> files = Files.list(former.file(""))) {
      for (Path file : files.toList()) {
        if (!file.getFileName().toString().startsWith("stored")) {
          Folders.delete(file);
        }
      }
    }
  }

  private static void recordStores(Release release, Path scratch) throws Exception {
    Path stored = Files.createDirectory(scratch.resolve("stored"));
    StoredData.write(stored, scratch.resolve("writer"));
    Archives.pack(stored, release.file("stored.zip"));
    Files.write(release.file("stored.txt"), StoredData.read(stored, scratch).all());
    Path cluster = Files.createDirectory(scratch.resolve("cluster"));
    StoredCluster.write(cluster, scratch.resolve("peers"), Peer.OWN_CLASS_PATH);
    Archives.pack(cluster, release.file(StoredCluster.ARCHIVE));
  }

  private static void recordInterfaces(Release release, Path checkout, Path scratch)
      throws Exception {
    Map<String, Collection<String>> recordings = new TreeMap<>();
    Map<String, Path> jars = Signatures.published(checkout);
    jars.remove("embedded"); // Its API is that of the server.
    for (Map.Entry<String, Path> jar : jars.entrySet()) {
      recordings.put("api/" + jar.getKey(), Signatures.list(jar.getValue()));
    }
    for (Declarations kind : Declarations.values()) {
      recordings.put(kind.recording(), kind.of(checkout).all());
    }
    recordings.put("interfaces", Interfaces.observe(scratch.resolve("calls"), checkout).all());
    recordings.put("manual", Manual.of(checkout).within(recordings.values().toString()).names());
    Files.createDirectory(release.file("api"));
    for (Map.Entry<String, Collection<String>> recording : recordings.entrySet()) {
      if (!recording.getValue().isEmpty()) { // An internal jar has no public types.
        Files.write(release.file(recording.getKey() + ".txt"), recording.getValue());
      }
    }
  }
}
