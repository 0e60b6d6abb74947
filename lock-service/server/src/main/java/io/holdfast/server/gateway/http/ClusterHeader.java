package io.holdfast.server.gateway.http;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;

/**
 * Names the cluster in each answer, and refuses a request that names another one. Sessions, tokens
 * and log indexes have a meaning in one cluster only.
 */
final class ClusterHeader {
  static final String NAME = "Holdfast-Cluster";

  private ClusterHeader() {}

  /**
   * @throws HttpProblem unless the request names no cluster, or is known to name this one
   */
  static void check(HttpCall call) {
    String own = call.parts().peer().clusterIdentity().orElse(null);
    if (own != null) {
      call.response().putHeader(NAME, own);
    }
    String expected = call.header(NAME);
    if (expected == null || expected.isEmpty() || expected.equals(own)) {
      return;
    }
    if (own == null) {
      throw HttpProblem.of(
          503,
          ErrorCode.UNAVAILABLE,
          "this peer does not know the identity of its cluster yet; retry, or use another peer");
    }
    throw new HttpProblem(
        Reply.Failed.of(
            ErrorCode.SESSION_EXPIRED,
            NAME,
            null,
            "this is a different cluster, "
                + own
                + "; treat your locks as lost, discard your sessions and watch indexes, and"
                + " start again"));
  }
}
