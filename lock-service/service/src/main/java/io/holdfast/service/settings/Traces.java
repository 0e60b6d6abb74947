package io.holdfast.service.settings;

/**
 * Learns how this peer served the requests that belong to a trace.
 *
 * <p>Called on the peer's event loop; must return at once.
 */
@FunctionalInterface
public interface Traces {
  /** For peers that make no spans. */
  Traces NONE = request -> {};

  /** The request is answered. */
  void served(TracedRequest request);
}
