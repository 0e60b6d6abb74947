/** Holdfast's lock drivers, and the workloads for its own features. */
@NullMarked
package io.holdfast.chaos.holdfast.workload;

import org.jspecify.annotations.NullMarked;
