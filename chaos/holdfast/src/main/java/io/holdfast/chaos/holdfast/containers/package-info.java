/** Holdfast in containers, and the faults that need both. */
@NullMarked
package io.holdfast.chaos.holdfast.containers;

import org.jspecify.annotations.NullMarked;
