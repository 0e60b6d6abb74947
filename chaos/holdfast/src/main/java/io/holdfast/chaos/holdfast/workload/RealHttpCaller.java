package io.holdfast.chaos.holdfast.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.holdfast.chaos.driver.OutcomeException;
import io.holdfast.chaos.holdfast.cluster.Keychain;
import io.holdfast.cli.http.ClientAccess;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** HTTP by the JDK's client, to the peers in turn. */
final class RealHttpCaller implements HttpCaller {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration CONNECT_PATIENCE = Duration.ofMillis(500);
  private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(3);

  private final HttpClient http;
  private final List<String> addresses;
  private final ClientAccess access;
  private final Executor loop;
  private int turn;

  RealHttpCaller(List<String> addresses, Executor loop) {
    this(newClient(Keychain.of(addresses.get(0))), addresses, loop);
  }

  RealHttpCaller(HttpClient http, List<String> addresses, Executor loop) {
    this.http = http;
    this.addresses = addresses;
    this.access = Keychain.of(addresses.get(0));
    this.loop = loop;
  }

  static HttpClient newClient(ClientAccess access) {
    HttpClient.Builder builder = HttpClient.newBuilder();
    access.tls().ifPresent(builder::sslContext);
    return builder.version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_PATIENCE).build();
  }

  @Override
  public CompletableFuture<Answer> call(String method, String path, @Nullable JsonNode body) {
    String address = addresses.get(turn++ % addresses.size());
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(access.endpoint(address) + path))
            .timeout(ANSWER_PATIENCE);
    access.token().ifPresent(token -> request.header("authorization", "Bearer " + token));
    if (body == null) {
      request.method(method, BodyPublishers.noBody());
    } else {
      request.header("content-type", "application/json");
      request.method(method, BodyPublishers.ofString(body.toString()));
    }
    return http.sendAsync(request.build(), BodyHandlers.ofByteArray())
        .handleAsync((response, failure) -> answer(address, response, failure), loop);
  }

  private static Answer answer(
      String address, @Nullable HttpResponse<byte[]> response, @Nullable Throwable failure) {
    if (response == null) {
      Throwable cause = failure;
      while (cause instanceof CompletionException && cause.getCause() != null) {
        cause = cause.getCause();
      }
      boolean notConnected =
          cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException;
      throw new OutcomeException(
          notConnected, notConnected ? "NotConnected" : "NoAnswer", String.valueOf(cause));
    }
    try {
      byte[] body = response.body();
      return new Answer(
          response.statusCode(),
          body.length == 0 ? JsonNodeFactory.instance.objectNode() : JSON.readTree(body),
          address);
    } catch (IOException notJson) {
      throw new OutcomeException(false, "NotJson", String.valueOf(notJson.getMessage()));
    }
  }
}
