/** The contended holds and the scenes around the faults of a run, and their evidence. */
@NullMarked
package io.holdfast.chaos.hold;

import org.jspecify.annotations.NullMarked;
