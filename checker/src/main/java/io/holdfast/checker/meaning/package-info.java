/**
 * Gives recorded values the meanings that a built-in model declares for them.
 *
 * <p>The operation and the type of a result select its meaning, unless the user states one. Results
 * never vote on it. A value without a meaning is reported as unchecked, which rules out the verdict
 * valid. Add no guess here: answer a new case with an option and a message that names it.
 */
@NullMarked
package io.holdfast.checker.meaning;

import org.jspecify.annotations.NullMarked;
