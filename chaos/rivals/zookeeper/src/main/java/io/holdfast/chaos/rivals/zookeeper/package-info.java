/**
 * ZooKeeper as a system under test, and the lock driver that the benchmarks also use.
 *
 * <p>A hold is considered valid for a quarter of the session timeout after the last answered
 * request was sent, and not after {@code SUSPENDED}. A paused client sends no heartbeats, and
 * continues with its old token.
 */
@NullMarked
package io.holdfast.chaos.rivals.zookeeper;

import org.jspecify.annotations.NullMarked;
