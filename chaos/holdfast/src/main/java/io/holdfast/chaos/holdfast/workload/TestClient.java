package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.Answers;
import io.holdfast.client.HoldfastClient;
import java.util.concurrent.CompletableFuture;

/** A client that a workload can pause and kill. Used inside tasks only. */
public interface TestClient {
  /** The client itself; only its asynchronous methods may be used. */
  HoldfastClient api();

  /**
   * Stops the client's own work, keep-alives included, like a pause of its process. The workload
   * must pause the application's part itself. A pause during a pause lengthens it.
   *
   * @param nanos how long
   */
  void pause(long nanos);

  /** Which endpoints answered its calls. */
  default Answers answers() {
    return new Answers();
  }

  /** Ends the client like the death of its process: it closes no session. */
  void crash();

  /**
   * Closes the client and ends its sessions. Completes when the service knows, or after a timeout.
   */
  CompletableFuture<Void> close();
}
