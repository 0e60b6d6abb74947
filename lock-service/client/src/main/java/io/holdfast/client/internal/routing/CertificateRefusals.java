package io.holdfast.client.internal.routing;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tells a wrong TLS configuration, which no retry cures, from one peer with a bad certificate. */
final class CertificateRefusals {
  /** More than one, because an address may lead to several peers. */
  private static final int REFUSALS_IN_A_ROW = 4;

  private final List<String> configured;
  private final Map<String, Integer> inARow = new HashMap<>();

  CertificateRefusals(List<String> configured) {
    this.configured = configured;
  }

  /** Notes the end of a line, and returns whether every configured address keeps refusing. */
  boolean areConclusiveAfter(Line dead) {
    if (!dead.certificateRefused) {
      // A peer that refuses may reset the connection before its alert is read.
      if (!dead.connection.isConnected) {
        inARow.remove(dead.address);
      }
      return false;
    }
    inARow.merge(dead.address, 1, Integer::sum);
    return configured.stream().allMatch(it -> inARow.getOrDefault(it, 0) >= REFUSALS_IN_A_ROW);
  }

  /** A peer has accepted a connection. */
  void clear() {
    inARow.clear();
  }
}
