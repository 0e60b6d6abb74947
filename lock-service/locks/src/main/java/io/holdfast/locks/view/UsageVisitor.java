package io.holdfast.locks.view;

import io.holdfast.locks.command.Limit;

/** Receives how much of each limit is in use. What can be evicted does not count. */
public interface UsageVisitor {
  /** The use by the whole cluster or, for a limit per lock, by the fullest lock. */
  void cluster(Limit limit, long used);

  /** The use of a limit per session. */
  void session(long id, Limit limit, long used);

  /** The use that counts towards the share of a principal or an address. It may be repeated. */
  void client(String client, boolean isPrincipal, Limit limit, long used);
}
