/** What a cluster of Holdfast peers offers to its own faults. */
@NullMarked
package io.holdfast.chaos.holdfast.cluster;

import org.jspecify.annotations.NullMarked;
