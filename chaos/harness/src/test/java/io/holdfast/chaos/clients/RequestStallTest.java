package io.holdfast.chaos.clients;

import static io.holdfast.chaos.clients.Relay.Direction.TO_CLIENT;
import static io.holdfast.chaos.clients.Relay.Direction.TO_PEER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestStallTest {
  private static final byte[] DATA = {1};

  /** The interrupt turns the wait of a held request into an exception. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void holdsTheRequestAfterItsRoundTripsHoweverTheyAreSplit(int roundTrips) throws Exception {
    RequestStall stall = new RequestStall(roundTrips, Thread.currentThread()::interrupt);
    stall.pass(TO_PEER, new byte[0]);
    stall.pass(TO_CLIENT, DATA);
    assertThat(stall.sawRequest()).isFalse();
    for (int trip = 0; trip < roundTrips; trip++) {
      stall.pass(TO_PEER, DATA);
      stall.pass(TO_PEER, DATA);
      stall.pass(TO_CLIENT, DATA);
      stall.pass(TO_CLIENT, DATA);
    }

    assertThatThrownBy(() -> stall.pass(TO_PEER, DATA)).isInstanceOf(InterruptedException.class);

    stall.pass(TO_CLIENT, DATA);
    stall.end();
    stall.pass(TO_PEER, DATA);
    assertThat(stall.sawRequest()).isTrue();
  }

  @Test
  void deliversTheHeldRequestAndLosesOnlyItsResponse() throws Exception {
    AtomicReference<RequestStall> stall = new AtomicReference<>();
    stall.set(new RequestStall(0, () -> stall.get().loseNextResponse()));

    assertThat(stall.get().pass(TO_PEER, DATA)).isTrue();
    assertThat(stall.get().pass(TO_CLIENT, DATA)).isFalse();
    assertThat(stall.get().pass(TO_CLIENT, DATA)).isTrue();
  }
}
