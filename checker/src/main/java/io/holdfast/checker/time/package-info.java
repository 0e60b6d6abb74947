/** The time limit of a check. */
@NullMarked
package io.holdfast.checker.time;

import org.jspecify.annotations.NullMarked;
