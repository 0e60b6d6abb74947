package io.holdfast.compatibility;

import io.holdfast.cli.cluster.Folders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Records a release for the tests of later builds; see docs/releasing.md. It records the Holdfast
 * that is on its class path.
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
    Release release = new Release(arguments[0]);
    Path checkout = arguments.length == 2 ? Path.of(arguments[1]) : Release.CHECKOUT;
    if (!Release.all().contains(UpgradeIT.LAST)) {
      throw new IllegalStateException("UpgradeIT.LAST must still name the last recorded release");
    }
    Files.createDirectory(release.file("")); // A recording is never replaced.
    Files.createDirectory(release.file("api"));
    Files.writeString(release.file("base.txt"), UpgradeIT.LAST + "\n");
    Map<String, Path> jars = Signatures.published(checkout);
    jars.remove("embedded"); // Its API is that of the server.
    for (Map.Entry<String, Path> jar : jars.entrySet()) {
      release.record("api/" + jar.getKey(), Signatures.list(jar.getValue()));
    }
    for (Declarations kind : Declarations.values()) {
      release.record(kind.recording(), kind.of(checkout).all());
    }
    Path scratch = Files.createTempDirectory("holdfast-recorder");
    try {
      release.record("interfaces", Interfaces.observe(scratch.resolve("calls"), checkout).all());
      Path stored = Files.createDirectory(scratch.resolve("stored"));
      StoredData.write(stored, scratch.resolve("writer"));
      Archives.pack(stored, release.file("stored.zip"));
      release.record("stored", StoredData.read(stored, scratch).all());
    } finally {
      Folders.delete(scratch);
    }
  }
}
