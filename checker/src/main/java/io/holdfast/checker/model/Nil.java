package io.holdfast.checker.model;

/** Replaces {@code null} as the value read in a transaction, where {@code null} is a wildcard. */
public enum Nil {
  /** The register was seen to hold {@code null}. */
  OBSERVED;

  @Override
  public String toString() {
    return "null";
  }
}
