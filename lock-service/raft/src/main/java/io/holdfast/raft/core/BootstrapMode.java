package io.holdfast.raft.core;

/** What an empty peer does once it knows that all initial members are empty. */
public enum BootstrapMode {
  /** The first of them bootstraps the cluster, with the first entry of the log. */
  FROM_EMPTY_LOG,
  /** The first of them bootstraps the cluster, with an initial snapshot. */
  FROM_SNAPSHOT,
  /** It waits for a request or a restored backup, and vetoes any other bootstrap. */
  ON_REQUEST
}
