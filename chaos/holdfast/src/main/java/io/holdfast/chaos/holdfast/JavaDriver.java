package io.holdfast.chaos.holdfast;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.clients.DriverServer;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.OutcomeException;
import io.holdfast.chaos.holdfast.workload.ExtendedJavaLocks;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.ClientClosedException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.RefusedException;
import io.holdfast.client.SessionLostException;
import io.holdfast.client.UnavailableException;
import io.holdfast.client.internal.files.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;

/**
 * The driver process of the Java client, with every feature of docs/driver-protocol.md. Its {@code
 * open} also takes {@code "defaultSession":true}; see {@link ExtendedJavaLocks#useDefaultSession}.
 */
public final class JavaDriver implements DriverServer.Library {
  private JavaDriver() {}

  /** The command that starts it with the class path of this JVM. */
  public static List<String> command() {
    return DriverServer.command(JavaDriver.class.getName());
  }

  /** Takes no arguments. */
  public static void main(String[] args) throws IOException {
    DriverServer.serve(new JavaDriver());
  }

  @Override
  public String name() {
    return "holdfast-java";
  }

  @Override
  public Set<String> features() {
    return Set.of(
        "shared",
        "semaphore",
        "election",
        "read",
        "events",
        "tls",
        "token",
        "cached",
        "scoped",
        "observe",
        "setToken",
        "resources",
        "stream",
        "maxHold",
        "acquireAll",
        "staleRead",
        "periods",
        "window",
        "overload",
        "block",
        "overtaking",
        "nonce",
        "hostName");
  }

  @Override
  public int protocol() {
    return 3;
  }

  @Override
  public LockDriver open(
      List<String> endpoints, ClientOptions options, JsonNode request, Executor loop) {
    ClientBuilder builder = HoldfastClient.builder();
    if (request.hasNonNull("token")) {
      builder.bearerToken(request.path("token").asText());
    }
    SSLContext tls =
        request.hasNonNull("caFile") ? trusting(Path.of(request.path("caFile").asText())) : null;
    ExtendedJavaLocks locks = new ExtendedJavaLocks(endpoints, options, loop, builder, tls);
    if (request.path("defaultSession").asBoolean()) {
      locks.useDefaultSession();
    }
    return locks;
  }

  private static SSLContext trusting(Path caFile) {
    try {
      return TlsFiles.context(caFile, null);
    } catch (IOException e) {
      throw new IllegalArgumentException("caFile " + caFile + ": " + e.getMessage(), e);
    }
  }

  @Override
  public OutcomeException classify(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof SessionLostException) {
      return new OutcomeException(false, "session-lost", message);
    } else if (failure instanceof LeaseLostException) {
      return new OutcomeException(false, "lease-lost", message);
    } else if (failure instanceof ClientClosedException) {
      return new OutcomeException(false, "closed", message);
    } else if (failure instanceof UnavailableException) {
      return new OutcomeException(true, "unavailable", message);
    } else if (failure instanceof RefusedException refused) {
      return new OutcomeException(true, refused.code(), message);
    } else if (failure instanceof IllegalArgumentException) {
      return new OutcomeException(true, "invalid-request", message);
    }
    return new OutcomeException(false, "outcome-unknown", failure.toString());
  }
}
