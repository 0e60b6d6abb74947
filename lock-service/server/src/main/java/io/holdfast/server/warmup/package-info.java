/** Runs a leader's code before this peer has to lead. */
@NullMarked
package io.holdfast.server.warmup;

import org.jspecify.annotations.NullMarked;
