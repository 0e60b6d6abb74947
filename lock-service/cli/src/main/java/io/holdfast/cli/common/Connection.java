package io.holdfast.cli.common;

import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.text.Durations;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.internal.files.Environment;
import io.holdfast.client.internal.files.Reread;
import io.holdfast.client.internal.files.TlsFiles;
import io.holdfast.client.internal.files.TokenFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that say how to reach the cluster. */
public final class Connection {
  private static final String ENDPOINTS_DEFAULT = "localhost:7070,localhost:7071,localhost:7072";

  private static final Duration LOOK_TIMEOUT = Duration.ofSeconds(3);

  private static final Pattern NOT_ONLY_A_TOKEN =
      Pattern.compile("[\\h\\p{Cf}]|^[\"'\\p{Pi}]|^[A-Z_]*TOKEN=");

  private final Environment environment = new Environment(System.getenv());

  // Both opened once: a pipe cannot be read again, and a warning must not repeat.
  private @Nullable Supplier<String> bearerToken;
  private @Nullable Supplier<SSLContext> tls;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  private Consumer<String> warnings =
      message -> spec.commandLine().getErr().println("holdfast: warning: " + message);

  @Option(
      names = {"-e", "--endpoints"},
      paramLabel = "HOST:PORT,...",
      defaultValue = "${env:HOLDFAST_ENDPOINTS:-" + ENDPOINTS_DEFAULT + "}",
      description = {
        "Client addresses of the peers; one reachable peer is enough. Default:"
            + " HOLDFAST_ENDPOINTS, or the peers of 'holdfast dev'."
      })
  private String endpoints;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "10s",
      description = "Request timeout, including retries (default: ${DEFAULT-VALUE}).")
  private Duration timeout;

  @Option(
      names = "--auth-token-file",
      paramLabel = "FILE",
      description =
          "File with the bearer token, reread for each connection like the TLS files. Default:"
              + " HOLDFAST_BEARER_TOKEN_FILE, or the token in HOLDFAST_BEARER_TOKEN.")
  private @Nullable Path authTokenFile;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description =
          "Use TLS and trust the CA certificates in this PEM file. Default:" + " HOLDFAST_TLS_CA.")
  private @Nullable Path tlsCertificates;

  @Option(
      names = "--tls-certificate",
      paramLabel = "FILE",
      description =
          "Client certificate (PEM) for peers that request one. Default:"
              + " HOLDFAST_TLS_CERTIFICATE.")
  private @Nullable Path tlsCertificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description =
          "Private key of the client certificate (PEM, unencrypted). Default: HOLDFAST_TLS_KEY.")
  private @Nullable Path tlsKey;

  public List<String> addresses() {
    List<String> addresses = Environment.items(endpoints);
    if (addresses.isEmpty()) {
      throw usage("--endpoints is empty; give a comma-separated list of HOST:PORT");
    }
    addresses.forEach(this::uri);
    return addresses;
  }

  /** The builder of a Java client for these peers, with sessions as {@code --ttl} asks for. */
  public ClientBuilder client(Duration ttl) {
    ClientBuilder builder =
        HoldfastClient.builder()
            .endpoints(addresses().toArray(new String[0]))
            .requestTimeout(timeout)
            .listener(new ClientListener() {});
    authToken().ifPresent(builder::bearerTokenSupplier);
    sslContext().ifPresent(builder::tlsSupplier);
    try {
      return builder.sessionTtl(ttl);
    } catch (IllegalArgumentException outside) {
      throw usage("--ttl must be from 200ms to 24h");
    }
  }

  public AdminClient admin() {
    return admin(timeout);
  }

  /** For a command that shows what is there now, and does not wait for a peer that is silent. */
  public AdminClient adminForOneLook() {
    return admin(timeout.compareTo(LOOK_TIMEOUT) < 0 ? timeout : LOOK_TIMEOUT);
  }

  public AdminClient admin(Duration timeout) {
    if (timeout.equals(Durations.FOREVER)) {
      throw usage("--timeout cannot be 'forever'; give a time, such as 1h");
    }
    return new AdminClient(
        HttpApi.withCurrent(
            authToken(), sslContext(), addresses().stream().map(this::uri).toList(), timeout));
  }

  private Optional<Supplier<String>> authToken() {
    if (bearerToken == null) {
      bearerToken = openToken();
    }
    return Optional.ofNullable(bearerToken);
  }

  private @Nullable Supplier<String> openToken() {
    try {
      Path file = orVariable(authTokenFile, Environment.BEARER_TOKEN_FILE);
      if (file != null) {
        String setting =
            authTokenFile == null ? Environment.BEARER_TOKEN_FILE : "--auth-token-file";
        return tokenIn(file, setting, this::warn);
      }
      Optional<String> variable = environment.text(Environment.BEARER_TOKEN);
      if (variable.isEmpty()) {
        return null;
      }
      String token = TokenFile.parse(variable.get(), Environment.BEARER_TOKEN);
      warnOfExtras(token, Environment.BEARER_TOKEN, this::warn);
      return () -> token;
    } catch (IOException e) {
      throw usage(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Follows a token file, and warns of what looks wrong in it.
   *
   * @param setting the option or variable that names the file
   */
  public static Supplier<String> tokenIn(Path file, String setting, Consumer<String> warn)
      throws IOException {
    Reread<String> token = TokenFile.open(file, setting, warn);
    token.firstFlaw().ifPresent(warn);
    warnOfExtras(token.get(), setting + " " + file, warn);
    return token;
  }

  /** Quotes or a {@code #} may be part of a token, so they only warn. */
  private static void warnOfExtras(String token, String source, Consumer<String> warn) {
    if (NOT_ONLY_A_TOKEN.matcher(token).find()) {
      warn.accept(
          source + " has spaces, quotes or a variable's name; all of it is sent as the token");
    }
  }

  private Optional<Supplier<SSLContext>> sslContext() {
    if (tls == null) {
      tls = openTls();
    }
    return Optional.ofNullable(tls);
  }

  private @Nullable Supplier<SSLContext> openTls() {
    Path authorities = authorities();
    Path certificate = orVariable(tlsCertificate, Environment.TLS_CERTIFICATE);
    Path key = orVariable(tlsKey, Environment.TLS_KEY);
    if ((certificate == null) != (key == null)) {
      throw usage("--tls-certificate and --tls-key must be given together");
    }
    if (authorities == null) {
      if (key != null) {
        throw usage("--tls-certificate requires --tls-ca");
      }
      return null;
    }
    try {
      TlsFiles.Own own =
          certificate == null || key == null ? null : new TlsFiles.Own(certificate, key);
      Reread<SSLContext> context = TlsFiles.open(authorities, own, this::warn);
      context.firstFlaw().ifPresent(this::warn);
      return context;
    } catch (IOException e) {
      throw usage("cannot load the TLS files: " + e.getMessage());
    }
  }

  private @Nullable Path authorities() {
    try {
      return tlsCertificates != null ? tlsCertificates : environment.tlsCa().orElse(null);
    } catch (IOException e) {
      throw usage(String.valueOf(e.getMessage()));
    }
  }

  private @Nullable Path orVariable(@Nullable Path option, String variable) {
    return option != null ? option : environment.file(variable).orElse(null);
  }

  private void warn(String message) {
    warnings.accept(message);
  }

  public void sendWarningsTo(Consumer<String> target) {
    warnings = target;
  }

  /** The options that lead another command to the same peers; empty where the defaults do. */
  public String asOptions() {
    return spec.commandLine().getParseResult().matchedOptions().stream()
        .filter(Connection::leadsToPeers)
        .map(
            it ->
                " "
                    + it.longestName()
                    + " "
                    + ShellWord.of(String.join(",", it.originalStringValues())))
        .distinct()
        .collect(Collectors.joining());
  }

  /** Another command for the same peers, as it is typed into a shell. */
  public String commandLine(String command, String... arguments) {
    return Arrays.stream(arguments)
        .map(ShellWord::of)
        .collect(Collectors.joining(" ", "holdfast " + command + asOptions() + " ", ""));
  }

  /** Whether commands reach a peer there without any option. */
  public static boolean isDefault(String clientAddress) {
    int port = clientAddress.lastIndexOf(':');
    return ENDPOINTS_DEFAULT.startsWith("localhost" + clientAddress.substring(port) + ",");
  }

  private static boolean leadsToPeers(OptionSpec option) {
    return List.of("--endpoints", "--auth-token-file").contains(option.longestName())
        || option.longestName().startsWith("--tls");
  }

  private URI uri(String address) {
    String scheme = authorities() == null ? "http" : "https";
    try {
      URI uri = URI.create(scheme + "://" + address);
      if (uri.getHost() != null && uri.getPort() > 0 && uri.getRawPath().isEmpty()) {
        return uri;
      }
    } catch (IllegalArgumentException e) {
      throw usage("--endpoints: '" + address + "' is not HOST:PORT (" + e.getMessage() + ")");
    }
    throw usage("--endpoints: '" + address + "' is not HOST:PORT, as in localhost:7070");
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
