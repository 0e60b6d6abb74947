package io.holdfast.client.testing;

import io.holdfast.client.ClientBuilder;
import io.holdfast.client.HoldfastClient;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * The first release's name for {@link io.holdfast.testing.InMemoryHoldfast}, to which every method
 * forwards. New tests use that class.
 */
public final class InMemoryHoldfast {
  private final io.holdfast.testing.InMemoryHoldfast service =
      new io.holdfast.testing.InMemoryHoldfast();

  /** An empty service at time zero. */
  public InMemoryHoldfast() {}

  /** A client of this service with a session TTL of 10 s. */
  public HoldfastClient newClient() {
    return service.newClient();
  }

  /** A client of this service with other options. */
  public HoldfastClient newClient(UnaryOperator<ClientBuilder> options) {
    return service.newClient(options);
  }

  /** Moves the clock. Timers run at their time on the way. */
  public void advance(Duration time) {
    service.advance(time);
  }

  /** Time since the beginning. */
  public Duration now() {
    return service.now();
  }

  /** Breaks a client's connection and refuses new ones until {@link #heal}. */
  public void cutOff(HoldfastClient client) {
    service.cutOff(client);
  }

  /** Silently drops all messages from and to a client until {@link #heal}. */
  public void freeze(HoldfastClient client) {
    service.freeze(client);
  }

  /** Lets a client reach the service again. */
  public void heal(HoldfastClient client) {
    service.heal(client);
  }

  /** Ends a session at the service as if its TTL were over. */
  public void expire(long session) {
    service.expire(session);
  }
}
