package io.holdfast.chaos.descriptor;

import io.holdfast.chaos.containers.Images;
import io.holdfast.chaos.descriptor.Descriptor.Debian;
import io.holdfast.chaos.system.SystemUnderTest.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.testcontainers.utility.DockerImageName;

/** The fields of a descriptor that say how to run its peers in containers. */
final class ContainerFields {
  private interface Image {
    String name() throws IOException, InterruptedException;
  }

  private final Descriptor root;
  private final Image image;
  private final int peers;
  private final int port;
  private final Map<String, Path> files = new LinkedHashMap<>();

  ContainerFields(Descriptor root, Path directory, String system, int port) {
    this.root = root;
    this.port = port;
    image = image(root.image(), system);
    peers = Fields.number("peers", root.peers(), 1, SystemFile.PEERS_MAX);
    root.files().forEach((target, source) -> files.put(target, local(target, source, directory)));

    Peer sample = new Peer(1, Collections.nCopies(peers, ""), Map.of());
    Set<String> builtIn = builtIn(sample).keySet();
    for (String key : root.settings().keySet()) {
      if (builtIn.contains(key)) {
        throw Fields.wrong("settings." + key, "has the name of a built-in placeholder");
      }
    }
    // Finds unknown placeholders now, not when a container starts.
    var unusedCommand = command(sample);
    var unusedEnvironment = environment(sample);
  }

  private static Image image(@Nullable Either<String, Debian> given, String system) {
    String meaning = "the name of an image, or {\"packages\": [...]}";
    Either<String, Debian> field = Fields.required("image", given, meaning);
    if (field.full() != null) {
      String path = "image.packages";
      List<String> packages = Fields.required(path, field.full().packages(), "an array of strings");
      for (int at = 0; at < packages.size(); at++) {
        Fields.text(
            Fields.element(path, at),
            packages.get(at),
            "[a-z0-9][a-z0-9+.-]+",
            "the name of a Debian package");
      }
      return () -> Images.debian(system, packages);
    }
    String image = Fields.text("image", field.brief(), "[\\w./-]+([:@][\\w./-]+)*", meaning);
    try {
      DockerImageName.parse(image).assertValid();
    } catch (IllegalArgumentException invalid) {
      throw Fields.expected("image", image, meaning);
    }
    return () -> image;
  }

  private static Path local(String target, String source, Path directory) {
    String field = "files." + target;
    if (!target.startsWith("/") || (target + "/").startsWith("/data/")) {
      throw Fields.wrong(
          field, "must be named by an absolute path in the container, outside /data");
    }
    Path path =
        directory.resolve(Fields.text(field, source, "[^\\x00]+", "a local path")).normalize();
    if (!Files.isReadable(path)) {
      throw Fields.wrong(field, "names " + path + ", which cannot be read");
    }
    return path;
  }

  private Map<String, String> builtIn(Peer peer) {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("peer", Integer.toString(peer.number()));
    values.put("host", peer.host());
    values.put("port", Integer.toString(port));
    for (int number = 1; number <= peer.hosts().size(); number++) {
      values.put("host" + number, peer.hosts().get(number - 1));
    }
    return values;
  }

  private Map<String, String> placeholders(Peer peer) {
    Map<String, String> values = builtIn(peer);
    values.putAll(root.settings());
    values.putAll(peer.settings());
    return values;
  }

  /** The name of the image, which this may have to build. */
  String image() throws IOException, InterruptedException {
    return image.name();
  }

  int peers() {
    return peers;
  }

  Map<String, Path> files() {
    return Collections.unmodifiableMap(files);
  }

  List<String> command(Peer peer) {
    Map<String, String> values = placeholders(peer);
    List<String> words = Fields.required("command", root.command(), "an array of strings");
    return IntStream.range(0, words.size())
        .mapToObj(at -> Fields.expand(Fields.element("command", at), words.get(at), values))
        .toList();
  }

  Map<String, String> environment(Peer peer) {
    Map<String, String> values = placeholders(peer);
    Map<String, String> variables = new LinkedHashMap<>();
    root.environment()
        .forEach((key, it) -> variables.put(key, Fields.expand("environment." + key, it, values)));
    return variables;
  }
}
