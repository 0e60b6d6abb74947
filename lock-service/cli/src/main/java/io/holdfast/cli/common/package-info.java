/**
 * What the sub-commands share. Start with {@link io.holdfast.cli.common.Connection}, the options
 * that say how to reach the cluster. The rest prints tables and holders, and receives signals.
 *
 * <p>Every command that calls a cluster takes its endpoints and credentials from {@code
 * Connection}, and its own exit codes from {@link io.holdfast.cli.common.ExitCodes}. Scripts branch
 * on those codes, so one that meant "refused" in one command and "outcome unknown" in another would
 * make them repeat work that was done.
 */
@NullMarked
package io.holdfast.cli.common;

import org.jspecify.annotations.NullMarked;
