/** The checks that watch a simulated cluster and its clients. They change nothing. */
@NullMarked
package io.holdfast.chaos.sim.checks;

import org.jspecify.annotations.NullMarked;
