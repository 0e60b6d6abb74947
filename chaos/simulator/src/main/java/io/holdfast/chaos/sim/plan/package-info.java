/** What a seed and the options decide before a run begins. */
@NullMarked
package io.holdfast.chaos.sim.plan;

import org.jspecify.annotations.NullMarked;
