package io.holdfast.service.call;

import io.holdfast.api.Limits;
import io.holdfast.api.Request;

/** What a request costs. */
public final class RequestWeight {
  private static final int ROWS_PER_REQUEST = 32;

  private RequestWeight() {}

  /** How many ordinary requests it counts for. A list is as much work as its rows. */
  public static int of(Request request) {
    if (request instanceof Request.ListLocks list) {
      return 1 + list.max() / ROWS_PER_REQUEST;
    }
    if (request instanceof Request.ListJobs list) {
      // A filter looks at many more jobs than it lists.
      return 1 + (list.filter() == null ? list.max() : Limits.PAGE_ROWS_MAX) / ROWS_PER_REQUEST;
    }
    return request instanceof Request.ListSessions list ? 1 + list.max() / ROWS_PER_REQUEST : 1;
  }
}
