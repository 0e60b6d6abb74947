package io.holdfast.chaos.containers;

import com.github.dockerjava.api.exception.NotFoundException;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.testcontainers.images.RemoteDockerImage;
import org.testcontainers.images.builder.ImageFromDockerfile;
import org.testcontainers.utility.DockerImageName;

/** Builds images from Debian's packages. An image is tagged by its content and built only once. */
public final class Images {
  /** The numeric user that owns {@code /data} and runs the peer. */
  static final String USER = "10001";

  /** What docker/base-image.sh creates on a machine without a registry. */
  private static final String LOCAL_BASE = "holdfast/base";

  private static final String PUBLIC_BASE =
      "debian:bookworm-slim@sha256:99c0b25c46d0214d5a2091092e7908907dcaecd6a962cde0ac700acee222b6f3";

  private Images() {}

  /**
   * An image of Debian 12 with further packages. It runs commands as the user {@code peer}, who
   * owns {@code /data}.
   *
   * @param name part of the image's name; lower case
   * @return the image's name and tag
   */
  public static String debian(String name, List<String> packages)
      throws IOException, InterruptedException {
    return build(
        name,
        """
        ARG BASE
        FROM ${BASE}
        RUN mkdir -p /usr/share/man/man1 && apt-get update \\
         && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends %1$s \\
         && rm -rf /var/lib/apt/lists/* && install -d -o %2$s -g %2$s /data
        RUN echo 'peer:x:%2$s:%2$s::/tmp:/bin/sh' >>/etc/passwd && echo 'peer:x:%2$s:' >>/etc/group
        USER %2$s:%2$s
        """
            .formatted(String.join(" ", packages), USER));
  }

  /** The name of a system's image, which the system may have to build. */
  static String of(SystemUnderTest system) throws ImageException, InterruptedException {
    try {
      return system.image();
    } catch (IOException e) {
      throw new ImageException(String.valueOf(e.getMessage()), e);
    }
  }

  /** The image with the tools that inject network, disk and clock faults. */
  static String tools() throws IOException {
    try (InputStream in = Objects.requireNonNull(Images.class.getResourceAsStream("Dockerfile"))) {
      String dockerfile = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return build("tools", dockerfile + PeerClocks.IMAGE_LAYER);
    }
  }

  /**
   * The id of an image, which is pulled if necessary. Unlike a tag, it stays the same for a run.
   */
  static String resolve(String image) throws IOException {
    DockerEngine engine = DockerEngine.connect();
    try {
      // A pulled image may have got the prefix of a mirror.
      String local = exists(engine, image) ? image : pull(image);
      return engine.client().inspectImageCmd(local).exec().getId();
    } catch (RuntimeException e) {
      throw new ImageException("the image " + image + " is not available: " + e.getMessage(), e);
    }
  }

  private static String pull(String image) {
    System.err.println("chaos: pulling the image " + image);
    return new RemoteDockerImage(DockerImageName.parse(image)).get();
  }

  private static synchronized String build(String name, String dockerfile) throws IOException {
    DockerEngine engine = DockerEngine.connect();
    String base = exists(engine, LOCAL_BASE) ? LOCAL_BASE : PUBLIC_BASE;
    UUID content = UUID.nameUUIDFromBytes((base + dockerfile).getBytes(StandardCharsets.UTF_8));
    String image = "holdfast/chaos-" + name + ":" + content.toString().substring(0, 8);
    if (exists(engine, image)) {
      return image;
    }
    System.err.println(
        "chaos: building the image " + image + "; this may take a few minutes, once");
    try {
      return new ImageFromDockerfile(image, false)
          .withFileFromString("Dockerfile", dockerfile)
          .withBuildArg("BASE", base)
          .get();
    } catch (RuntimeException e) {
      throw new ImageException(
          "the image %s could not be built on %s: %s".formatted(image, base, e.getMessage()), e);
    }
  }

  private static boolean exists(DockerEngine engine, String image) {
    try {
      engine.client().inspectImageCmd(image).exec();
      return true;
    } catch (NotFoundException e) {
      return false;
    }
  }
}
