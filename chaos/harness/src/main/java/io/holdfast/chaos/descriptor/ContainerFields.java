package io.holdfast.chaos.descriptor;

import io.holdfast.chaos.containers.Images;
import io.holdfast.chaos.system.SystemUnderTest.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.testcontainers.utility.DockerImageName;

/** The fields of a descriptor that say how to run its peers in containers. */
final class ContainerFields {
  private interface Image {
    String name() throws IOException, InterruptedException;
  }

  private final Field root;
  private final Image image;
  private final int peers;
  private final int port;
  private final Map<String, String> defaults;
  private final Map<String, Path> files = new LinkedHashMap<>();

  /**
   * @param defaults the field {@code settings}
   */
  ContainerFields(
      Field root, Path directory, String system, int port, Map<String, String> defaults) {
    this.root = root;
    this.port = port;
    this.defaults = defaults;
    image = image(root.get("image"), system);
    peers = root.get("peers").number(1, SystemFile.PEERS_MAX);
    root.get("files")
        .members()
        .forEach((target, source) -> files.put(target, local(target, source, directory)));

    Peer sample = new Peer(1, Collections.nCopies(peers, ""), Map.of());
    Set<String> builtIn = builtIn(sample).keySet();
    for (String key : defaults.keySet()) {
      if (builtIn.contains(key)) {
        throw root.get("settings").get(key).wrong("has the name of a built-in placeholder");
      }
    }
    // Finds unknown placeholders now, not when a container starts.
    var unusedCommand = command(sample);
    var unusedEnvironment = environment(sample);
  }

  private static Image image(Field field, String system) {
    if (field.value().isObject()) {
      field.allow("packages");
      List<String> packages =
          field.get("packages").elements().stream()
              .map(it -> it.text("[a-z0-9][a-z0-9+.-]+", "the name of a Debian package"))
              .toList();
      return () -> Images.debian(system, packages);
    }
    String meaning = "the name of an image, or {\"packages\": [...]}";
    String image = field.text("[\\w./-]+([:@][\\w./-]+)*", meaning);
    try {
      DockerImageName.parse(image).assertValid();
    } catch (IllegalArgumentException invalid) {
      throw field.expected(meaning);
    }
    return () -> image;
  }

  private static Path local(String target, Field source, Path directory) {
    if (!target.startsWith("/") || (target + "/").startsWith("/data/")) {
      throw source.wrong("must be named by an absolute path in the container, outside /data");
    }
    Path path = directory.resolve(source.text("[^\\x00]+", "a local path")).normalize();
    if (!Files.isReadable(path)) {
      throw source.wrong("names " + path + ", which cannot be read");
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
    values.putAll(defaults);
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
    return root.get("command").elements().stream().map(word -> word.expand(values)).toList();
  }

  Map<String, String> environment(Peer peer) {
    Map<String, String> values = placeholders(peer);
    Map<String, String> variables = new LinkedHashMap<>();
    root.get("environment").members().forEach((key, it) -> variables.put(key, it.expand(values)));
    return variables;
  }
}
