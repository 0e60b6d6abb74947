/** The harness's workloads against the simulated cluster. */
@NullMarked
package io.holdfast.chaos.simulation;

import org.jspecify.annotations.NullMarked;
