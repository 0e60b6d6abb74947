/** Judges a stored run. {@link Assessment} has the list of checks. */
@NullMarked
package io.holdfast.chaos.judge;

import org.jspecify.annotations.NullMarked;
