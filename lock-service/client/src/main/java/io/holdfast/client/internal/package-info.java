/**
 * The client's logic as a deterministic core. Not for use by applications. Start with {@link
 * io.holdfast.client.internal.ClientCore}, which connects the parts below and passes each event of
 * the service to its session or watch.
 *
 * <p>The core has no thread, clock, socket or random source of its own. So tests and simulations
 * run the same code as an application does, and a seed that failed once fails again in the same
 * way.
 *
 * <p>{@link io.holdfast.client.internal.cache} stands in front of {@code ClientCore}. Behind it,
 * each package uses only those that come later in this list:
 *
 * <ul>
 *   <li>{@link io.holdfast.client.internal.acquiring} follows an acquire to its end, and {@link
 *       io.holdfast.client.internal.watch} keeps a watch going. These two do not use each other.
 *   <li>{@link io.holdfast.client.internal.session} keeps a session alive, with its leases.
 *   <li>{@link io.holdfast.client.internal.routing} chooses a peer, and carries each request to it.
 *   <li>{@link io.holdfast.client.internal.common} has settings, time and results.
 * </ul>
 *
 * <p>The other packages lie outside the core. {@link io.holdfast.client.internal.net} and {@link
 * io.holdfast.client.internal.manual} run it, {@link io.holdfast.client.internal.files} reads its
 * credentials, and {@link io.holdfast.client.internal.work} follows the application's work.
 */
@NullMarked
package io.holdfast.client.internal;

import org.jspecify.annotations.NullMarked;
