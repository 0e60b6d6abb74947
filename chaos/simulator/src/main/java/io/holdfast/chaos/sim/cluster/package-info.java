/** The simulated peers, disks and networks, and the ledger of what their log did. */
@NullMarked
package io.holdfast.chaos.sim.cluster;

import org.jspecify.annotations.NullMarked;
