package io.holdfast.locks;

import io.holdfast.api.Limits;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;

/**
 * The latest keys whose answers were dropped, as 64-bit hashes, so that their retries are refused
 * instead of run again. A ring that is searched linearly: an index would take several times its
 * memory.
 */
final class ForgottenKeys {
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;
  private static final long[] NONE = {};

  private long[] hashes = NONE;
  private int oldest;
  private int size;

  int size() {
    return size;
  }

  boolean contains(String key) {
    long hash = hash(key);
    int end = Math.min(oldest + size, hashes.length);
    return contains(hash, oldest, end) || contains(hash, 0, oldest + size - end);
  }

  private boolean contains(long hash, int from, int to) {
    for (int at = from; at < to; at++) {
      if (hashes[at] == hash) {
        return true;
      }
    }
    return false;
  }

  void add(String key) {
    add(hash(key));
  }

  private void add(long hash) {
    trim(Limits.FORGOTTEN_KEYS_MAX - 1);
    if (size == hashes.length) {
      long[] longer = new long[Math.max(4, 2 * size)];
      for (int at = 0; at < size; at++) {
        longer[at] = get(at);
      }
      hashes = longer;
      oldest = 0;
    }
    hashes[(oldest + size++) % hashes.length] = hash;
  }

  /** Drops the oldest above this number. */
  void trim(int max) {
    if (size > max) {
      oldest = (oldest + size - max) % hashes.length;
      size = max;
    }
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
