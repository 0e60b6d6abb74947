package io.holdfast.bench.compare;

/** How a leader is made to fail. */
enum Signal {
  /** The kernel closes the leader's sockets, so the others notice at once. */
  KILL("failOverMillis"),

  /** The leader goes silent, so the others notice only by a timeout. */
  STOP("silentFailOverMillis");

  private final String jsonField;

  Signal(String jsonField) {
    this.jsonField = jsonField;
  }

  String jsonField() {
    return jsonField;
  }
}
