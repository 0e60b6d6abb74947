/** Simulated applications on the Java client, and probes that call the peers directly. */
@NullMarked
package io.holdfast.chaos.sim.clients;

import org.jspecify.annotations.NullMarked;
