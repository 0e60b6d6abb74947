/**
 * {@code holdfast lock} and {@code holdfast once}, which run another program under a lease. Start
 * with {@code JobRunner}. {@code JobAttempt} decides the outcome of one run, {@code Job} is the
 * program's processes, and {@code JobSignals} and {@code OrderlyExit} decide what a signal does.
 *
 * <p>The job ends before its lock is released or its lease can expire. On Linux a second process,
 * the {@code JobGuard}, ensures that even if this one is killed or paused. Otherwise the next
 * holder would start while the first job still writes.
 */
@NullMarked
package io.holdfast.cli.job;

import org.jspecify.annotations.NullMarked;
