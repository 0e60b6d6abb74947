package io.holdfast.chaos.judge;

/** From one time on the run's clock to another, both included. */
public record Span(long fromMillis, long toMillis) {
  public long millis() {
    return toMillis - fromMillis;
  }

  boolean overlaps(Span other) {
    return fromMillis <= other.toMillis && other.fromMillis <= toMillis;
  }

  public long millisWithin(Span other) {
    return Math.max(0, Math.min(toMillis, other.toMillis) - Math.max(fromMillis, other.fromMillis));
  }

  boolean contains(long millis) {
    return fromMillis <= millis && millis <= toMillis;
  }
}
