package io.holdfast.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.http.ClientAccess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The certificates, principals and security settings of a cluster that is tested or measured. They
 * come from {@code holdfast-cluster}, the generator of an installation, which the build copies into
 * this jar. It needs {@code sh} and {@code openssl}. Safe for use by several threads.
 */
public final class ClusterSecrets {
  /** Where the generated settings expect a peer's files. */
  public static final Path INSTALLED = Path.of("/etc/holdfast");

  private static final String GENERATOR = "holdfast-cluster";
  private static final String NAME = "secured";
  private static final String SECURITY_KEYS = "(tls|peer-tls|auth)\\..*";

  /** The generator allows nine, and an operator restarts the peers for more. A run cannot. */
  private static final int PEER_ID_MAX = 200;

  private final Path folder;
  private final ClientAccess operator;
  private final ClientAccess application;

  private ClusterSecrets(Path folder) throws IOException {
    this.folder = folder;
    this.operator = access(folder, "operator");
    this.application = access(folder, "application");
  }

  /** Why this machine cannot generate them. */
  public static Optional<String> unavailableWhy() {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "openssl")))
        ? Optional.empty()
        : Optional.of("the certificates need openssl, which was not found");
  }

  /**
   * Generates them into the folder {@code secrets} of a directory, which the caller removes.
   *
   * @param hosts the name or IPv4 address at which clients reach each peer, from peer 1 on
   */
  public static ClusterSecrets generate(Path directory, List<String> hosts) throws IOException {
    Path folder = directory.toAbsolutePath().resolve("secrets").resolve(NAME);
    List<String> arguments = new ArrayList<>(List.of(NAME));
    for (int i = 0; i < hosts.size(); i++) {
      // Peers on one host need distinct ports here, but no certificate or security key names them.
      arguments.add(hosts.get(i) + ":" + (7_800 + i) + ":" + (7_070 + i));
    }
    try {
      runGenerator(folder, arguments);
      return new ClusterSecrets(folder);
    } catch (IOException e) {
      Folders.delete(Objects.requireNonNull(folder.getParent()));
      throw e;
    }
  }

  /** Issues the certificates of a peer that joins, unless it has some. */
  public synchronized void certify(int peer, String host) throws IOException {
    while (!Files.exists(folderOf(peer))) {
      runGenerator(folder, List.of("--add", NAME, host));
    }
  }

  /** The files that an operator copies to {@link #INSTALLED} on a peer. */
  public Path folderOf(int peer) {
    return folder.resolve("peer-" + peer);
  }

  /**
   * A peer's keys for TLS on both ports and for principals. Its other keys are the caller's.
   *
   * @param location where the peer finds the files of {@link #folderOf}
   */
  public Map<String, String> settings(int peer, Path location) throws IOException {
    Map<String, String> keys = new TreeMap<>();
    Properties generated = read(folderOf(peer).resolve("holdfast.properties"));
    for (String key : generated.stringPropertyNames()) {
      if (key.matches(SECURITY_KEYS)) {
        keys.put(key, generated.getProperty(key).replace(INSTALLED + "/", location + "/"));
      }
    }
    Properties environment = read(folderOf(peer).resolve("environment"));
    keys.put(
        "peer-tls.store-password", environment.getProperty("HOLDFAST_PEER_TLS_STORE_PASSWORD"));
    keys.put(
        "peer-tls.allowed-subjects",
        IntStream.rangeClosed(1, PEER_ID_MAX)
            .mapToObj(id -> id + "=CN=peer-" + id + ",O=" + NAME)
            .collect(Collectors.joining(";")));
    return keys;
  }

  /** The {@link #settings} of a peer on this machine, as {@code key = value} lines. */
  public List<String> lines(int peer) throws IOException {
    return settings(peer, folderOf(peer)).entrySet().stream()
        .map(it -> it.getKey() + " = " + it.getValue())
        .toList();
  }

  /** The principal that has every permission. */
  public ClientAccess operator() {
    return operator;
  }

  /** The principal that may acquire and read. */
  public ClientAccess application() {
    return application;
  }

  private static ClientAccess access(Path folder, String principal) throws IOException {
    String token = Files.readString(folder.resolve("client/" + principal + ".token")).strip();
    return ClientAccess.trusting(folder.resolve("client/ca.pem"), Optional.of(token));
  }

  private static Properties read(Path file) throws IOException {
    try (Reader text = Files.newBufferedReader(file)) {
      Properties properties = new Properties();
      properties.load(text);
      return properties;
    }
  }

  private static void runGenerator(Path folder, List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("sh", "-c", script(), GENERATOR));
    command.addAll(arguments);
    Path parent = Files.createDirectories(Objects.requireNonNull(folder.getParent()));
    ProcessBuilder builder = new ProcessBuilder(command).directory(parent.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process generator = builder.redirectErrorStream(true).start();
    try (InputStream output = generator.getInputStream()) {
      String said = new String(output.readAllBytes(), UTF_8).strip();
      if (generator.waitFor() != 0) {
        throw new IOException(GENERATOR + " exited with " + generator.exitValue() + ": " + said);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(GENERATOR + " was interrupted");
    }
  }

  private static String script() throws IOException {
    try (InputStream text = ClusterSecrets.class.getResourceAsStream(GENERATOR)) {
      return new String(Objects.requireNonNull(text, GENERATOR).readAllBytes(), UTF_8);
    }
  }
}
