package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Reply;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.Map;

/** The bound of writing-a-client.md on the load that a client adds, whatever it suspects. */
public final class LoadCheck implements ClientNetwork.Tap {
  private static final long MILLI = 1_000_000;
  private static final int DIALS_AT_ONCE = 16;
  private static final long DIAL_INTERVAL_NANOS = 500 * MILLI;
  private static final int PROBES_AT_ONCE = 8;
  private static final long PROBE_INTERVAL_NANOS = 125 * MILLI;

  /** A handshake has 2.5 s, less a jitter of up to a quarter. Each open one doubles that. */
  private static final long HEAD_START_NANOS_MIN = 1_875 * MILLI;

  /** For this long, the opening of a first session is not near its deadline. */
  private static final long TIME_TO_SPARE_NANOS = 6_000 * MILLI;

  private final SimWorld world;
  private final ClientNetwork network;
  private final boolean patient;
  private final Map<ClientHost, Load> loads = new HashMap<>();

  private static final class Load {
    private final Budget dials = new Budget();
    private final Budget probes = new Budget();
    private final long firstDialNanos;
    private long lastDialNanos;
    private int earlyDials;
    private boolean welcomed;

    private Load(long firstDialNanos) {
      this.firstDialNanos = firstDialNanos;
    }
  }

  /**
   * @param patient whether all clients have the default timeouts, and begin with a long wait
   */
  public LoadCheck(SimWorld world, ClientNetwork network, boolean patient) {
    this.world = world;
    this.network = network;
    this.patient = patient;
  }

  private Load loadOf(ClientHost host) {
    return loads.computeIfAbsent(host, none -> new Load(world.now()));
  }

  @Override
  public void connecting(ClientHost host) {
    Load load = loadOf(host);
    long gapNanos = world.now() - load.lastDialNanos;
    load.lastDialNanos = world.now();
    if (!network.hasConnection(host)) {
      return;
    }
    if (!load.dials.allows(world.now(), DIAL_INTERVAL_NANOS, DIALS_AT_ONCE)) {
      violate(host, "exceeds its budget of dials");
    } else if (patient
        && !load.welcomed
        && world.now() - load.firstDialNanos < TIME_TO_SPARE_NANOS) {
      world.coverage().mark("load: dial beside a slow handshake");
      if (gapNanos < HEAD_START_NANOS_MIN << load.earlyDials++) {
        violate(host, "has time to spare, but gives a handshake only " + gapNanos / MILLI + " ms");
      }
    }
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    if (exchange.isProbe()
        && !loadOf(exchange.client())
            .probes
            .allows(world.now(), PROBE_INTERVAL_NANOS, PROBES_AT_ONCE)) {
      violate(exchange.client(), "exceeds its budget of probes");
    }
  }

  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    loadOf(exchange.client()).welcomed |= reply instanceof Reply.Welcome;
  }

  private void violate(ClientHost host, String what) {
    world.violate("load", host.name() + " " + what);
  }
}
