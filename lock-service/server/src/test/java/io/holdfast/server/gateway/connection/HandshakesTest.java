package io.holdfast.server.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class HandshakesTest {
  @Test
  void addressesTakeTurnsAndTheirOldestOpenConnectionGoesFirst() {
    List<String> ran = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> queued = new CompletableFuture<>();
    CompletableFuture<Void> done = new CompletableFuture<>();
    try (Handshakes handshakes = new Handshakes(1)) {
      handshakes.of("blocker", () -> true).execute(queued::join);
      Executor older = handshakes.of("crowd", () -> true);
      handshakes.of("crowd", () -> false).execute(() -> ran.add("closed"));
      handshakes.of("crowd", () -> true).execute(() -> ran.add("newer"));
      handshakes.of("crowd", () -> true).execute(() -> done.complete(null));
      handshakes.of("other", () -> true).execute(() -> ran.add("other"));
      older.execute(() -> ran.add("older"));
      queued.complete(null);
      done.join();
    }
    assertThat(ran).containsExactly("older", "other", "newer");
  }
}
