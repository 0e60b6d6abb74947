package io.holdfast.client.internal;

import io.holdfast.api.Skip;
import org.jspecify.annotations.Nullable;

/** An acquire as its caller sees it. */
public sealed interface PendingAcquire permits Acquisition, Standby {
  /**
   * Why the period was not granted, once the caller has got no lease; null if the service has not
   * said. Any thread.
   */
  @Nullable Skip skip();

  /**
   * The caller no longer wants the lock. If it is granted before the service learns of that, the
   * client releases it. Does nothing after the end.
   */
  void withdraw();
}
