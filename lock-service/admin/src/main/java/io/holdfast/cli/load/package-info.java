/**
 * The load loop of {@code holdfast bench} and {@code holdfast compare}. It uses only the JDK,
 * because it also runs beside the client libraries of other systems.
 */
@NullMarked
package io.holdfast.cli.load;

import org.jspecify.annotations.NullMarked;
