/** The Java and Spring hosts of the cancellation table. */
@NullMarked
package io.holdfast.cancellations;

import org.jspecify.annotations.NullMarked;
