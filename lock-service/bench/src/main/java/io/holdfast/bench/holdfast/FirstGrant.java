package io.holdfast.bench.holdfast;

import io.holdfast.client.HoldfastClient;

/** The shortest program that takes a lock with the Java client. */
public final class FirstGrant {
  private FirstGrant() {}

  /** Finds the peers through the environment. */
  public static void main(String[] arguments) throws InterruptedException {
    try (HoldfastClient client = HoldfastClient.fromEnvironment()) {
      client.lock("compare/first").acquire().close();
    }
  }
}
