/** Faults that use Holdfast's members, stores and API. */
@NullMarked
package io.holdfast.chaos.holdfast.nemesis;

import org.jspecify.annotations.NullMarked;
