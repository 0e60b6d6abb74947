/** Finds out how far a verdict relies on the expiry of leases, and so on the units of time. */
@NullMarked
package io.holdfast.checker.leases;

import org.jspecify.annotations.NullMarked;
