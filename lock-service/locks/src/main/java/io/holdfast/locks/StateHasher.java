package io.holdfast.locks;

import io.holdfast.raft.spi.StateMachine.SnapshotView;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;

/** Computes the SHA-256 of the state of one moment in slices, while commands are applied. */
public final class StateHasher {
  private static final int SLICE_BYTES = 64 * 1024;

  private final SnapshotView view;
  private final MessageDigest digest;

  /** Fixes the state. The caller must {@link #advance} to the end, which releases it. */
  public StateHasher(LockStateMachine machine) {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java platform has SHA-256", impossible);
    }
    view = machine.beginSnapshot();
  }

  /** Hashes the next slice, and returns the digest in hexadecimal after the last. */
  public Optional<String> advance() {
    byte[] chunk = view.nextChunk(SLICE_BYTES);
    if (chunk != null) {
      digest.update(chunk);
      return Optional.empty();
    }
    view.close();
    return Optional.of(HexFormat.of().formatHex(digest.digest()));
  }
}
