package io.holdfast.bench.worker;

import java.io.Serializable;

/**
 * What the comparison has a worker do. An order and its answer cross the pipe in Java's
 * serialization, because a JSON library would conflict with those of the compared systems. So a
 * lambda may capture only serializable values.
 */
public interface Order<A> extends Serializable {
  /** Runs in the worker's process. */
  A carryOut(Worker worker) throws Exception;

  /** The answer to an order that threw. */
  record Failure(String message) implements Serializable {}
}
