/**
 * Runs of real objects, correct and faulty, whose truth is known without the checker, and the many
 * ways in which programs record them.
 */
@NullMarked
package io.holdfast.checker.truth;

import org.jspecify.annotations.NullMarked;
