/**
 * The {@code holdfast} command. {@link io.holdfast.cli.Main} lists the sub-commands and turns their
 * failures into messages and exit codes. The launchers and images start it by this name.
 *
 * <p>The sub-commands are in {@code job}, {@code lease}, {@code admin}, {@code peer} and {@code
 * bench}. These use {@code common}, and never each other.
 */
@NullMarked
package io.holdfast.cli;

import org.jspecify.annotations.NullMarked;
