package io.holdfast.chaos.clients;

import io.holdfast.chaos.clients.Relay.Direction;
import io.holdfast.chaos.driver.LockDriver;

/**
 * Passes some round trips of a client, and then holds its requests back. A round trip ends when the
 * client sends again after it has received something, so no protocol has to be known. Thread-safe.
 */
final class RequestStall implements LockDriver.Stall {
  private enum Phase {
    IDLE,
    SENT,
    RECEIVED,
    STALLED,
    LOSING,
    ENDED
  }

  private final Runnable onStalled;
  private Phase phase = Phase.IDLE;
  private int roundTripsLeft;
  private boolean sawRequest;

  RequestStall(int roundTrips, Runnable onStalled) {
    this.roundTripsLeft = roundTrips;
    this.onStalled = onStalled;
  }

  /**
   * Returns when the data may go on. The start or end of a connection is no request.
   *
   * @return false for the response that is lost, whose connection must be broken
   */
  synchronized boolean pass(Direction direction, byte[] data) throws InterruptedException {
    if (direction == Direction.TO_CLIENT) {
      if (data.length > 0 && phase == Phase.SENT) {
        phase = Phase.RECEIVED;
      } else if (data.length > 0 && phase == Phase.LOSING) {
        phase = Phase.ENDED;
        return false;
      }
      return true;
    }
    if (data.length > 0 && (phase == Phase.IDLE || phase == Phase.RECEIVED)) {
      sawRequest = true;
      phase = roundTripsLeft-- > 0 ? Phase.SENT : Phase.STALLED;
      if (phase == Phase.STALLED) {
        onStalled.run();
      }
    }
    while (phase == Phase.STALLED) {
      wait();
    }
    return true;
  }

  /** Delivers the requests that were held back, and loses the next response. */
  synchronized void loseNextResponse() {
    if (phase == Phase.STALLED) {
      phase = Phase.LOSING;
      notifyAll();
    }
  }

  @Override
  public synchronized boolean sawRequest() {
    return sawRequest;
  }

  @Override
  public synchronized void end() {
    phase = Phase.ENDED;
    notifyAll();
  }
}
