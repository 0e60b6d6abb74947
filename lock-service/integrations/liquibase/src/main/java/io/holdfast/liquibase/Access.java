package io.holdfast.liquibase;

import io.holdfast.client.ClientBuilder;
import io.holdfast.client.HoldfastClient;
import liquibase.exception.LockException;
import org.jspecify.annotations.Nullable;

/**
 * A client to ask with: that of the application, or one of our own that is closed after use.
 *
 * @param own whether it is ours
 */
record Access(HoldfastClient client, boolean own) implements AutoCloseable {
  private static volatile @Nullable HoldfastClient applicationClient;

  static void use(@Nullable HoldfastClient client) {
    applicationClient = client;
  }

  static boolean hasClient() {
    return applicationClient != null;
  }

  static Access open() throws LockException {
    HoldfastClient lent = applicationClient;
    if (lent != null) {
      return new Access(lent, false);
    }
    String endpoints = HoldfastConfiguration.ENDPOINTS.getCurrentValue();
    if (endpoints == null) {
      throw new LockException(
          "Holdfast has no address: set liquibase.holdfast.endpoints to host:7070,host:7070, or"
              + " liquibase.holdfast.enabled to false");
    }
    ClientBuilder builder = HoldfastClient.builder().endpoints(endpoints.split(",", -1));
    String bearerToken = HoldfastConfiguration.BEARER_TOKEN.getCurrentValue();
    return new Access(
        (bearerToken == null ? builder : builder.bearerToken(bearerToken)).build(), true);
  }

  @Override
  public void close() {
    if (own) {
      client.close();
    }
  }
}
