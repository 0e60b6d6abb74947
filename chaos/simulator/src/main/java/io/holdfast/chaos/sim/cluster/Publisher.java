package io.holdfast.chaos.sim.cluster;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Holds a lock and publishes values on it: writes of any size that do not enlarge the state. */
public final class Publisher {
  private final String name;
  private final DirectClient client = new DirectClient("");
  private Reply.@Nullable Granted grant;

  public Publisher(String name) {
    this.name = name;
  }

  /** Opens a session with the lock. The request is not retried. */
  public void acquire(ServicePeer at, long ttlMillis) {
    client.send(
        at,
        new Request.Acquire(0, ttlMillis, null, name, name, AcquireMode.exclusive(), 0),
        reply -> grant = reply instanceof Reply.Granted granted ? granted : null);
  }

  public boolean wasGranted() {
    return grant != null;
  }

  /** Sends one write, and ignores its outcome. */
  public void publish(ServicePeer at, int bytes) {
    publish(at, bytes, () -> {});
  }

  /** Sends one write, and runs {@code published} if it succeeds. */
  public void publish(ServicePeer at, int bytes, Runnable published) {
    Reply.Granted held = Objects.requireNonNull(grant);
    client.send(
        at,
        new Request.Publish(held.session(), null, 0, name, name, held.token(), "v".repeat(bytes)),
        reply -> {
          if (reply instanceof Reply.Published) {
            published.run();
          }
        });
  }

  /** Sends one keep-alive, and runs {@code renewed} if it succeeds. */
  public void renew(ServicePeer at, Runnable renewed) {
    client.send(
        at,
        new Request.KeepAlive(Objects.requireNonNull(grant).session()),
        reply -> {
          if (reply instanceof Reply.KeptAlive) {
            renewed.run();
          }
        });
  }
}
