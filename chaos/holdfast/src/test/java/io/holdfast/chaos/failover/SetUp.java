package io.holdfast.chaos.failover;

/** How clients reach the peers. */
enum SetUp {
  /** They know every peer's address. */
  DIRECT,
  /** The same, with TLS. */
  TLS,
  /** They know only a {@link Balancer}. */
  BALANCER
}
