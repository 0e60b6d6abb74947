package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Violation.require;

import io.holdfast.chaos.clients.Relay.Direction;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.chaos.conformance.CutOffPeer.Manner;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A client leaves a peer because another one has served it, and for no other reason. */
final class FailoverScenarios {
  static final List<Scenario> ALL =
      List.of(
          Scenario.ofVersion3("cut-off-silent", stage -> cutOff(stage, Manner.SILENT)),
          Scenario.ofVersion3("cut-off-refusing", stage -> cutOff(stage, Manner.REFUSING)),
          Scenario.ofVersion3("slow-handshake", FailoverScenarios::slowHandshake));

  private static final long READ_INTERVAL_MILLIS = 100;
  private static final Duration HANDSHAKE_TIME = Duration.ofSeconds(3);
  private static final Duration DEFAULT_TIME = Duration.ofSeconds(10);

  private FailoverScenarios() {}

  /** One client has only its keep-alives to notice the cut, and the other only its try. */
  private static void cutOff(Stage stage, Manner manner) throws IOException, InterruptedException {
    Client holder = stage.client(stage.shortTtl());
    Client idle = stage.client();
    CutOffPeer ofHolder = stage.intercept(holder, new CutOffPeer(manner));
    CutOffPeer ofIdle = stage.intercept(idle, new CutOffPeer(manner));
    idle.anchor().release().answer();
    Call held = holder.take();

    ofHolder.cutAtNextRequest();
    Stage.await(ofHolder::isCut, "the client sent no keep-alive");
    // The last keep-alive before the cut was sent about a third of the TTL before it.
    long endNanos = System.nanoTime() + stage.shortTtl().toNanos() * 5 / 6;
    while (System.nanoTime() - endNanos < 0) {
      if (stage.subject().offers("staleRead")) {
        holder.send(holder.about("read").put("stale", true)).answer();
      }
      Thread.sleep(READ_INTERVAL_MILLIS);
    }
    held.requireValid("at a peer that was cut off, while the other peers served");
    held.release().answer();

    ofIdle.cutAtNextRequest();
    try {
      idle.take();
    } catch (Violation seen) {
      throw seen.during("a try at a peer that was cut off, while the other peers served");
    }
    require(ofIdle.isCut(), "the client reported a grant without asking a peer");
  }

  /** A retry keeps the times, because a client may derive its limit for a handshake from them. */
  private static void slowHandshake(Stage stage) throws IOException, InterruptedException {
    Client client =
        stage.client(
            open ->
                open.put("ttlMillis", DEFAULT_TIME.toMillis())
                    .put("requestTimeoutMillis", DEFAULT_TIME.toMillis()));
    client
        .wire()
        .apply(
            (peer, direction, text) -> {
              if (direction == Direction.TO_PEER && text.isEmpty()) {
                Thread.sleep(HANDSHAKE_TIME.toMillis());
              }
              return true;
            });
    Call acquire = client.acquire(DEFAULT_TIME.toMillis());
    if (acquire.failure().isPresent() || !acquire.isGranted()) {
      throw Violation.unlessSlow(
          "with handshakes of %s s, a free lock was not granted in %s s: never abandon a handshake in order to start another"
              .formatted(HANDSHAKE_TIME.toSeconds(), DEFAULT_TIME.toSeconds()));
    }
  }
}
