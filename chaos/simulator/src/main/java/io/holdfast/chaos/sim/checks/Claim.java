package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.client.Lease;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One acquire of a timed thread: what it asked for, and the leases that it got. */
public final class Claim {
  /**
   * The terms of an acquire.
   *
   * @param waitMillis 0 to try, -1 for ever
   * @param holdMillis the longest hold; 0 without end
   */
  public record Terms(List<String> locks, long waitMillis, long holdMillis) {}

  public final String owner;
  public final ClientHost host;
  public final Terms terms;

  /** By the fastest clock. */
  public final long askedNanos;

  public final List<Lease> leases = new ArrayList<>();

  /** The longest hold is not over before this, by the client's clock. */
  long holdEndNanos = Long.MAX_VALUE;

  /** The longest hold is over by this time, by the client's clock. */
  long holdOverNanos = Long.MAX_VALUE;

  /** From this true time on, the application needs none of its locks. */
  long wantedUntilNanos = Long.MAX_VALUE;

  /** Whether one of its locks was held or awaited when it asked, or since. */
  boolean contended;

  /** The end that was last set for the first lease, by the client's clock. */
  long setEndNanos = Long.MAX_VALUE;

  ClientNetwork.@Nullable Exchange lastAttempt;

  /** The session in which, as the caller was told, the request has no effect; 0 if none. */
  long refusedIn;

  Claim(String owner, ClientHost host, Terms terms, long askedNanos) {
    this.owner = owner;
    this.host = host;
    this.terms = terms;
    this.askedNanos = askedNanos;
  }

  @Override
  public String toString() {
    return owner + " of " + host.name() + " " + terms;
  }
}
