/**
 * Judges a stored run. {@link Assessment} has the list of checks. Of the package {@code report}, it
 * knows only the record; the caller supplies the {@link Pages}.
 */
@NullMarked
package io.holdfast.chaos.judge;

import org.jspecify.annotations.NullMarked;
