package io.holdfast.server.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Event;
import io.holdfast.api.ServerMessage;
import io.holdfast.server.gateway.FakePeer;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Messages for one client beside floods for another. */
class OutboxTest {
  private static final int CONNECTIONS = 50;
  private static final int MESSAGES_EACH = 1_000;

  private static final Event CHANGE =
      new Event.LockChanged(1, 2, Event.Change.RELEASED, "a", 3, null, 4, null, false, 0, "", null);

  private final List<String> delivered = new ArrayList<>();
  private final CountDownLatch left = new CountDownLatch(CONNECTIONS * MESSAGES_EACH + 1);

  private final class Connection extends LoopClient {
    private final String address;

    Connection(Outbox outbox, FakePeer peer, String address) {
      super(outbox, new UnreadBytes(1 << 20, unused -> {}, new ClientLog()), peer);
      this.address = address;
    }

    @Override
    public String address() {
      return address;
    }

    @Override
    protected void work(Runnable something) {
      something.run();
    }

    @Override
    protected void deliver(ServerMessage message) {
      delivered.add(address);
      left.countDown();
    }

    @Override
    protected void answeredAt(long id, long index) {}

    @Override
    protected void deliverEnd() {}
  }

  @Test
  void aMessageWaitsForAFewOfAnotherClientOnly() throws Exception {
    Vertx vertx = Vertx.vertx();
    try (FakePeer peer = new FakePeer()) {
      Outbox outbox = new Outbox(vertx, vertx.getOrCreateContext());
      for (int i = 0; i < CONNECTIONS; i++) {
        Connection flooded = new Connection(outbox, peer, "10.0.0.1");
        for (int message = 0; message < MESSAGES_EACH; message++) {
          flooded.event(CHANGE);
        }
      }
      Connection other = new Connection(outbox, peer, "10.0.0.2");
      other.event(CHANGE);
      other.flush();
      assertThat(left.await(30, TimeUnit.SECONDS)).isTrue();
      assertThat(delivered.indexOf("10.0.0.2")).isLessThan(MESSAGES_EACH);
    } finally {
      vertx.close().await(30, TimeUnit.SECONDS);
    }
  }
}
