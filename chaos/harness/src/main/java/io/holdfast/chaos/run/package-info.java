/** Runs a plan against a cluster, and records what happens. Start with {@link Attack}. */
@NullMarked
package io.holdfast.chaos.run;

import org.jspecify.annotations.NullMarked;
