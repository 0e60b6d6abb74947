package io.holdfast.locks;

import io.holdfast.api.Limits;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.Arrays;

/**
 * The latest keys whose answers were dropped, as 64-bit hashes, so that their retries are refused
 * instead of run again. A ring keeps their order and a sorted copy finds them, whichever keys a
 * client chooses.
 */
final class ForgottenKeys {
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;
  private static final long[] NONE = {};
  private static final int CAPACITY_MIN = 4;

  private long[] hashes = NONE;
  private long[] sorted = NONE;
  private int oldest;
  private int size;

  int size() {
    return size;
  }

  boolean contains(String key) {
    return search(hash(key)) >= 0;
  }

  private int search(long hash) {
    return Arrays.binarySearch(sorted, 0, size, hash);
  }

  void add(String key) {
    add(hash(key));
  }

  private void add(long hash) {
    trim(Limits.FORGOTTEN_KEYS_MAX - 1);
    if (size == hashes.length) {
      resize();
    }
    int found = search(hash);
    int at = found >= 0 ? found : -found - 1;
    System.arraycopy(sorted, at, sorted, at + 1, size - at);
    sorted[at] = hash;
    hashes[(oldest + size++) % hashes.length] = hash;
  }

  /** Drops the oldest above this number. */
  void trim(int max) {
    while (size > max) {
      int at = search(hashes[oldest]);
      System.arraycopy(sorted, at + 1, sorted, at, size - at - 1);
      oldest = (oldest + 1) % hashes.length;
      size--;
    }
    if (hashes.length > Math.max(CAPACITY_MIN, 2 * size)) {
      resize();
    }
  }

  /** Leaves a fifth of the arrays free. */
  private void resize() {
    long[] moved = new long[Math.max(CAPACITY_MIN, size + size / 4)];
    int toEnd = Math.min(size, hashes.length - oldest);
    System.arraycopy(hashes, oldest, moved, 0, toEnd);
    System.arraycopy(hashes, 0, moved, toEnd, size - toEnd);
    hashes = moved;
    sorted = Arrays.copyOf(sorted, moved.length);
    oldest = 0;
  }

  private long get(int at) {
    return hashes[(oldest + at) % hashes.length];
  }

  private static long hash(String key) {
    long hash = FNV_OFFSET;
    for (int at = 0; at < key.length(); at++) {
      hash = (hash ^ key.charAt(at)) * FNV_PRIME;
    }
    return hash;
  }

  void write(WireWriter out) {
    out.number(size);
    for (int at = 0; at < size; at++) {
      out.int64(get(at));
    }
  }

  void read(WireReader in) {
    int count = in.number("forgotten keys", Limits.FORGOTTEN_KEYS_MAX);
    for (int at = 0; at < count; at++) {
      add(in.int64("forgotten key"));
    }
  }
}
