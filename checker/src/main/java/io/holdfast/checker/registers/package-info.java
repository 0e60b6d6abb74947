/** Decides the history of a register without a search. */
@NullMarked
package io.holdfast.checker.registers;

import org.jspecify.annotations.NullMarked;
