/**
 * Redis as a system under test, and the lock driver that the benchmarks also use.
 *
 * <p>A hold is considered valid for the lease time after the request was sent. {@code holdfast
 * compare} measures Redisson's plain {@code RLock} instead of the fenced one.
 */
@NullMarked
package io.holdfast.chaos.rivals.redis;

import org.jspecify.annotations.NullMarked;
