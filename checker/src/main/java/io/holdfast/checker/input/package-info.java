/**
 * Reads recorded histories, and prepares them for a model.
 *
 * <p>A reader parses a file into rows, and {@code Assembler} collects them in a {@code Recording},
 * which has the values as they were written and knows no model. Each built-in model declares its
 * operations, the forms of their values and what their results may mean in one {@code Vocabulary}.
 * {@link io.holdfast.checker.input.Review} rewrites a copy of the recording for that model, in the
 * order of file conventions, keys, values and results, and notes all that it assumes or leaves
 * unchecked. Where keys or results have several readings, {@code IndependentKeys} and {@code
 * Shapes} drop those that the file contradicts, and the checker checks all others. A user's model
 * gets the recording as it is, or else the frozen {@code ReleasedForm}.
 *
 * <p>Add no further guess here. Answer a new case with an option and a message that names it.
 */
@NullMarked
package io.holdfast.checker.input;

import org.jspecify.annotations.NullMarked;
