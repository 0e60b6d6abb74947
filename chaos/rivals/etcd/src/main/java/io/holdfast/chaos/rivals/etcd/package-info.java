/**
 * etcd as a system under test, and the lock driver that the benchmarks also use.
 *
 * <p>A hold is considered valid for one TTL after the last acknowledged keep-alive was sent. etcd
 * rounds the TTL up to whole seconds, at least 2. The driver takes a new lease after each failed
 * call, which could still change the old one's key. {@code holdfast compare} omits the read that
 * confirms a grant.
 */
@NullMarked
package io.holdfast.chaos.rivals.etcd;

import org.jspecify.annotations.NullMarked;
