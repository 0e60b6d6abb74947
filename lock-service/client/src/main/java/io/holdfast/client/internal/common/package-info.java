/**
 * What all parts of the core share: its {@link io.holdfast.client.internal.common.CoreSettings},
 * the {@link io.holdfast.client.internal.common.CoreListener}, time, and the result of an
 * operation. Start with {@link io.holdfast.client.internal.common.Completion}, which gets a value
 * or a {@link io.holdfast.client.internal.common.CallFailure}.
 *
 * <p>A failure says what its caller may assume. It is a refusal only if no attempt can have taken
 * effect, and otherwise its outcome is unknown. A caller that was told "not done" of an acquire
 * that then commits would hold a lock without knowing it.
 */
@NullMarked
package io.holdfast.client.internal.common;

import org.jspecify.annotations.NullMarked;
