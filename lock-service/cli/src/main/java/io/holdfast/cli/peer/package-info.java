/**
 * The commands that run peers. {@link io.holdfast.cli.peer.ServerCommand} runs one in this process
 * and reports to systemd, {@code PodCommand} does so on Kubernetes, and {@code DevCommand} and
 * {@code DemoCommand} start a local cluster of processes.
 *
 * <p>All of them reach a peer through {@code holdfast server}, with its configuration and checks. A
 * shortcut for local clusters would let a developer's cluster behave unlike the production one.
 */
@NullMarked
package io.holdfast.cli.peer;

import org.jspecify.annotations.NullMarked;
