package io.holdfast.checker.time;

import org.jspecify.annotations.Nullable;

/**
 * Observes whether a model asks when an operation happened, by its id, positions or times. A record
 * has no field for this, so it wraps the output in a copy of the operation, whose accessors hide
 * it.
 */
public final class Watch {
  private final @Nullable Object output;
  private boolean wasRead;

  /** Wraps this output. */
  public Watch(@Nullable Object output) {
    this.output = output;
  }

  /** The operation's real output. */
  public @Nullable Object output() {
    return output;
  }

  /** Notes that the operation's id, a position or a time was read. */
  public void noteRead() {
    wasRead = true;
  }

  /** Whether any of them was read. */
  public boolean wasRead() {
    return wasRead;
  }

  /** Is called for the text of the operation, which includes its times. */
  @Override
  public String toString() {
    noteRead();
    return String.valueOf(output);
  }
}
