package io.holdfast.checker.verdict;

/** How a partition was decided. */
public enum Method {
  /** Without a search: tokens, holds or times force the order, or show a plain contradiction. */
  FORCED_ORDER,
  /** The general search, or the sweep of a lock's history. */
  SEARCH
}
