/**
 * Decides histories of locks with many unanswered requests. The arguments for its shortcuts are in
 * {@code checker/proofs/lock-sweep.md}.
 */
@NullMarked
package io.holdfast.checker.sweep;

import org.jspecify.annotations.NullMarked;
