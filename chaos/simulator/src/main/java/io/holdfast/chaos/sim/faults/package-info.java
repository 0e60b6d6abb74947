/** The schedule of faults, and how each is injected and healed. */
@NullMarked
package io.holdfast.chaos.sim.faults;

import org.jspecify.annotations.NullMarked;
