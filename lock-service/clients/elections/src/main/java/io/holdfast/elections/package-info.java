/** The Java and Spring hosts of the election table. */
@NullMarked
package io.holdfast.elections;

import org.jspecify.annotations.NullMarked;
