package io.holdfast.chaos.containers;

/**
 * The scripts of a loop that runs in a container until its fault is healed.
 *
 * @param file exists while the loop is to go on
 */
record ShellLoop(String file) {
  /** Starts the loop in the background. */
  String start(String body) {
    return """
        touch %1$s
        (set +e; flock 9; while [ -e %1$s ]; do %2$s; done) 9>%1$s.lock </dev/null >/dev/null 2>&1 &
        """
        .formatted(file, body);
  }

  /** Waits for the end of the present round. Also works if the loop was never started. */
  String stop() {
    return "rm -f %1$s; flock %1$s.lock true".formatted(file);
  }
}
