package io.holdfast.chaos.sim.cluster;

import io.holdfast.api.RequestMessage;
import io.holdfast.client.spi.Connector.Connection;
import io.holdfast.raft.sim.Coverage;

/**
 * Counts the timers of a Java client that had an effect: a message, a connection, a task or a
 * callback. A timer is named after the class that set it, so a new one appears by itself.
 */
final class TimerEffects {
  private final Coverage coverage;
  private long effects;

  TimerEffects(Coverage coverage) {
    this.coverage = coverage;
  }

  Runnable counted(Runnable timer) {
    return () -> {
      long before = effects;
      timer.run();
      if (effects != before) {
        coverage.mark("timer: client's " + timer.getClass().getNestHost().getSimpleName());
      }
    };
  }

  void note() {
    effects++;
  }

  Connection opened(Connection connection) {
    note();
    return new Connection() {
      @Override
      public void send(RequestMessage request) {
        note();
        connection.send(request);
      }

      @Override
      public void close() {
        note();
        connection.close();
      }
    };
  }
}
