package io.holdfast.chaos.failover;

/** How clients reach the peers. */
enum SetUp {
  /** They know every peer's address. */
  DIRECT,
  /** The same, secured as an installation is: TLS on both ports, and a token. */
  TLS,
  /** They know only a {@link Balancer}. */
  BALANCER
}
