package io.holdfast.client.internal.common;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The credentials of a client, which can be replaced while it runs. Any thread. */
public final class Credentials {
  private volatile @Nullable String bearerToken;

  /** Guarded by this. */
  private @Nullable Supplier<String> source;

  /**
   * @param source of the current bearer token, or null
   */
  public Credentials(@Nullable Supplier<String> source) {
    this.source = source;
    this.bearerToken = source == null ? null : source.get();
  }

  /** The credentials for new connections, in place of the source. */
  public synchronized void renew(String newToken) {
    source = null;
    bearerToken = newToken;
  }

  /** Asks the source again. That may block, so never call it inside the core. */
  public void refresh() {
    Supplier<String> asked;
    synchronized (this) {
      asked = source;
    }
    String current = asked == null ? null : asked.get();
    synchronized (this) {
      if (source != null) {
        bearerToken = current;
      }
    }
  }

  public @Nullable String bearerToken() {
    return bearerToken;
  }

  @Override
  public String toString() {
    return bearerToken == null ? "none" : "hidden";
  }
}
