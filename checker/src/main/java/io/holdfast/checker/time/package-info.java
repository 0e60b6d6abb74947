/** The time limit of a check, and the watch on a model's use of times. */
@NullMarked
package io.holdfast.checker.time;

import org.jspecify.annotations.NullMarked;
