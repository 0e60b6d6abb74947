package io.holdfast.chaos.holdfast.containers;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The images of a cluster under attack, built by docker/build-images.sh. */
public final class ChaosImages {
  private static final String PEER = "holdfast/attacked";

  private static final String SCRIPT = "docker/build-images.sh";
  private static final int CAUSE_LINES_MAX = 5;

  private ChaosImages() {}

  /** The name of the peers' image, which is built if it is missing or older than its jars. */
  public static String peer() throws IOException, InterruptedException {
    Path root = checkout();
    Process build =
        new ProcessBuilder("sh", root.resolve(SCRIPT).toString(), "chaos")
            .directory(root.toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      // Copied, not inherited: Java may open the target again, which truncates a log file.
      Deque<String> last = new ArrayDeque<>();
      BufferedReader errors = build.errorReader();
      for (String line = errors.readLine(); line != null; line = errors.readLine()) {
        System.err.println(line);
        last.add(line);
        if (last.size() > CAUSE_LINES_MAX) {
          last.remove();
        }
      }
      if (build.waitFor() != 0) {
        throw new IOException(
            "the images could not be built by " + SCRIPT + ":\n" + String.join("\n", last));
      }
      return PEER;
    } finally {
      build.destroy();
    }
  }

  /** The checkout or installation that this program runs from: the images are made of its files. */
  static Path checkout() throws IOException {
    @Nullable Path at = ownLocation();
    while (at != null && !Files.isRegularFile(at.resolve(SCRIPT))) {
      at = at.getParent();
    }
    if (at == null) {
      at = Path.of("").toAbsolutePath();
      while (at != null && !Files.isRegularFile(at.resolve(SCRIPT))) {
        at = at.getParent();
      }
    }
    if (at == null) {
      throw new IOException(
          SCRIPT
              + " was not found above the jar or the working directory; run from a checkout or a complete installation");
    }
    return at;
  }

  private static @Nullable Path ownLocation() {
    try {
      return Path.of(ChaosImages.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      return null;
    }
  }
}
