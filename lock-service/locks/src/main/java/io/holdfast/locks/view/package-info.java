/**
 * What a read of the state returns, such as a {@link io.holdfast.locks.view.LockView} or a {@link
 * io.holdfast.locks.view.SessionView}. The machine's query classes fill them. A read that is too
 * large for one turn of the event loop is a {@link io.holdfast.locks.view.Scan}.
 *
 * <p>A view is an immutable copy, and refers to nothing in the state. So it may be kept, or passed
 * to another thread, without showing half of a later command, and no reader can change one peer's
 * state outside the log.
 */
@NullMarked
package io.holdfast.locks.view;

import org.jspecify.annotations.NullMarked;
