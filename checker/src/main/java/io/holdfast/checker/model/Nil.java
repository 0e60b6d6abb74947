package io.holdfast.checker.model;

/** A {@code null} that was read in a transaction or stated, rather than left open. */
public enum Nil {
  /** The register was seen to hold {@code null}. */
  OBSERVED;

  @Override
  public String toString() {
    return "null";
  }
}
