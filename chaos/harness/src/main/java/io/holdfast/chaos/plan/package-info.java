/** Plans a run: its settings, and which faults come when. A seed determines the plan. */
@NullMarked
package io.holdfast.chaos.plan;

import org.jspecify.annotations.NullMarked;
