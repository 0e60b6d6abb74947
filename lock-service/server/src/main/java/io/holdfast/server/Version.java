package io.holdfast.server;

import io.holdfast.api.Limits;
import io.holdfast.api.PeerBuild;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/** The version of this program, as it stands in {@code --version}, the log and the metrics. */
public final class Version {
  private static final String RESOURCE = "version.properties";

  private Version() {}

  /** For instance {@code 0.1.0}. */
  public static String current() {
    return build().version();
  }

  /** The commit of this build, or {@code unknown}. */
  public static String commit() {
    return Objects.requireNonNullElse(build().commit(), "unknown");
  }

  /** What distinguishes two builds of one version. */
  public static String details() {
    return "commit " + commit() + ", supports feature level " + Limits.FEATURE_LEVEL;
  }

  static PeerBuild build() {
    try (InputStream resource = Version.class.getResourceAsStream(RESOURCE)) {
      if (resource == null) {
        throw new IllegalStateException("the jar is missing the resource " + RESOURCE);
      }
      Properties properties = new Properties();
      properties.load(resource);
      // An IDE may copy the resource without running the step that finds the commit.
      String commit = properties.getProperty("commit", "");
      return new PeerBuild(
          properties.getProperty("version"), commit.matches("[0-9a-f]+(-dirty)?") ? commit : null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
