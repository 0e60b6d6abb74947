package io.holdfast.chaos.holdfast.workload;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Plain HTTP to some peer of the cluster. Used inside tasks only. */
public interface HttpCaller {
  /**
   * Sends one request, once, to the next peer in turn.
   *
   * @param path with leading slash
   * @param body JSON, or null for none
   * @return the answer, even if its status is a refusal; fails with {@link
   *     io.holdfast.chaos.driver.OutcomeException} if there is no answer, definite if no connection
   *     could be made
   */
  CompletableFuture<Answer> call(String method, String path, @Nullable JsonNode body);

  /** The answer of a peer. */
  record Answer(int status, JsonNode body, String endpoint) {}
}
