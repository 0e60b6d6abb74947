package io.holdfast.cli.peer;

import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.Signals;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.pod.Place;
import io.holdfast.cli.pod.Pod;
import io.holdfast.cli.pod.StatefulSet;
import io.holdfast.client.internal.files.Environment;
import io.holdfast.client.internal.files.TlsFiles;
import io.holdfast.server.HoldfastServer;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.config.ConfigSources;
import io.holdfast.server.config.LogFormat;
import io.holdfast.server.config.LogLevel;
import io.holdfast.server.log.Logging;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast pod}: the peer of a pod in a Kubernetes StatefulSet. */
@Command(
    name = "pod",
    description = {
      "Run the peer of a pod in a Kubernetes StatefulSet. Cluster membership"
          + " follows the pods of the set. The Helm chart uses this command. SIGHUP reloads principals and certificates."
    },
    footer = {
      "",
      "Exit codes: 0 stopped on request, 1 failed, 2 invalid configuration, 65 damaged data.",
      "",
      "Example:",
      "  holdfast pod --name holdfast-0 --namespace default --service holdfast-peers"
    })
public final class PodCommand implements Callable<Integer> {
  private static final Duration LOOK_TIMEOUT = Duration.ofSeconds(2);

  /** The chart sets this variable, which older images ignore. */
  private static final String CHARTS_TOKEN_FILE = "DEFAULT_" + Environment.BEARER_TOKEN_FILE;

  private static final String IGNORED = "; this pod ignores that file";

  @Spec private CommandSpec spec;

  @Option(names = "--name", required = true, description = "Name of the pod.")
  private String name;

  @Option(names = "--namespace", required = true, description = "Its namespace.")
  private String namespace;

  @Option(
      names = "--service",
      required = true,
      description = "The headless service that gives the pods their names.")
  private String serviceName;

  @Option(
      names = "--data",
      paramLabel = "FOLDER",
      defaultValue = "/data",
      description = "Mount point of the pod's volume (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "One configuration key of the peer; may be repeated.")
  private List<String> settings = List.of();

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "The peers serve TLS; trust the certificates in this PEM file.")
  private @Nullable Path peersAuthority;

  @Option(
      names = "--api",
      paramLabel = "URL",
      defaultValue = "https://kubernetes.default.svc",
      hidden = true,
      description = "The API server.")
  private URI api;

  @Option(
      names = "--account",
      paramLabel = "FOLDER",
      defaultValue = "/var/run/secrets/kubernetes.io/serviceaccount",
      hidden = true,
      description = "Directory with the token and CA certificate for the API server.")
  private Path account;

  @Override
  public Integer call() throws Exception {
    Logging.configure(LogFormat.TEXT, LogLevel.INFO, name); // Until the settings are read.
    Place place = Place.of(name, serviceName + "." + namespace + ".svc");
    Path authority = account.resolve("ca.crt");
    StatefulSet set =
        StatefulSet.withCurrent(
            api,
            trusting(Files.exists(authority) ? authority : null),
            account.resolve("token"),
            namespace,
            place.set());
    Optional<Supplier<SSLContext>> tls = trusting(peersAuthority);
    Optional<Supplier<String>> token = token(System.getenv(), PodCommand::warn);
    String scheme = peersAuthority == null ? "http://" : "https://";
    Pod pod =
        new Pod(
            place,
            directory,
            set,
            addresses ->
                new AdminClient(
                    HttpApi.withCurrent(
                        token,
                        tls,
                        addresses.stream().map(address -> URI.create(scheme + address)).toList(),
                        LOOK_TIMEOUT)),
            this::config,
            PodCommand::start);
    // A pod may wait for long before it is a peer, and says why. A wrong setting ends it at once.
    ServerCommand.log(pod.firstConfig(), name);
    ServerCommand.atExit(() -> stop(pod));
    Signals.on("HUP", pod::reload);
    Signals.on("TERM", () -> System.exit(ExitCodes.OK));
    Optional<String> failure = pod.run();
    failure.ifPresent(
        why -> Logging.printLast(() -> spec.commandLine().getErr().println("holdfast: " + why)));
    return failure.isPresent() ? ExitCodes.REFUSED : ExitCodes.OK;
  }

  private static HoldfastServer start(Config config) throws Exception {
    ServerCommand.log(config, "peer-" + config.get(ConfigKeys.PEER_ID));
    return ServerCommand.start(() -> HoldfastServer.startBootstrapping(config));
  }

  private static Optional<Supplier<SSLContext>> trusting(@Nullable Path authority)
      throws IOException {
    return authority == null
        ? Optional.empty()
        : Optional.of(TlsFiles.open(authority, null, PodCommand::warn));
  }

  /**
   * Prefers a file, which follows a rotation. The clients' variable may name another principal's
   * token, meant for commands that run in the pod, so it must agree with the pod's own. The chart's
   * file need not: Kubernetes updates a volume later than a variable.
   */
  static Optional<Supplier<String>> token(Map<String, String> variables, Consumer<String> warn) {
    Environment environment = new Environment(variables);
    Optional<String> fixed = environment.text(Environment.BEARER_TOKEN).map(String::strip);
    for (String variable : List.of(Environment.BEARER_TOKEN_FILE, CHARTS_TOKEN_FILE)) {
      Optional<Path> file = environment.file(variable);
      try {
        if (file.isPresent()) {
          Supplier<String> current = Connection.tokenIn(file.get(), variable, warn);
          if (variable.equals(CHARTS_TOKEN_FILE) || fixed.map(current.get()::equals).orElse(true)) {
            return Optional.of(current);
          }
          warn.accept(variable + " has another token than " + Environment.BEARER_TOKEN + IGNORED);
        }
      } catch (IOException e) {
        warn.accept(e.getMessage() + IGNORED);
      }
    }
    return fixed.map(token -> () -> token);
  }

  private static void warn(String message) {
    LoggerFactory.getLogger("io.holdfast.pod").warn("{}", message);
  }

  private Config config(List<String> identity) throws ConfigException {
    List<String> flags = new ArrayList<>(settings);
    flags.addAll(identity);
    return Config.load(new ConfigSources(Optional.empty(), System.getenv(), flags));
  }

  private static void stop(Pod pod) {
    try {
      pod.stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
