/** The table of faults of one peer by set-ups and clients, on real processes. */
@NullMarked
package io.holdfast.chaos.failover;

import org.jspecify.annotations.NullMarked;
