/**
 * Reads recorded histories, and prepares them for a model, in three steps.
 *
 * <ol>
 *   <li>The package {@code format} parses a file into rows.
 *   <li>{@code Assembler} collects the rows in a {@code Recording}, which has the values as they
 *       were written and knows no model.
 *   <li>{@link io.holdfast.checker.input.Review} sorts a copy into keys, inputs and outputs. A
 *       user's model gets that, and for a built-in one the package {@code meaning} interprets it.
 * </ol>
 */
@NullMarked
package io.holdfast.checker.input;

import org.jspecify.annotations.NullMarked;
