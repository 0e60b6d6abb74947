package io.holdfast.server.gateway.connection;

import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What this peer keeps for its clients besides the replicated state: requests that have not arrived
 * whole, and answers that were not read. If that is too much for the heap, the client with the most
 * gives way, however many connections it has, and of these the largest first. Any thread.
 */
final class ClientBytes {
  /** So much is free afterwards, so that not every byte that arrives asks for room again. */
  private static final int PART_TO_FREE = 8;

  private final long bytesMax;
  private final AtomicLong all = new AtomicLong();
  private final Set<Part> parts = ConcurrentHashMap.newKeySet();

  ClientBytes(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** What is kept for one connection. */
  final class Part {
    private final String client;
    private final Runnable cutOff;
    private long bytes;
    private boolean ended;

    private Part(String client, Runnable cutOff) {
      this.client = client;
      this.cutOff = cutOff;
    }

    /**
     * @param more so many bytes, or fewer if negative
     */
    void add(long more) {
      synchronized (this) {
        if (ended) {
          return;
        }
        bytes += more;
      }
      if (all.addAndGet(more) > bytesMax && more > 0) {
        makeRoom();
      }
    }

    private synchronized long bytes() {
      return bytes;
    }

    /** The connection is closed, or will be. */
    void end() {
      synchronized (this) {
        if (ended) {
          return;
        }
        ended = true;
      }
      parts.remove(this);
      all.addAndGet(-bytes());
    }
  }

  /**
   * @param client who is at the other end
   * @param cutOff closes the connection
   */
  Part of(String client, Runnable cutOff) {
    Part part = new Part(client, cutOff);
    parts.add(part);
    return part;
  }

  private void makeRoom() {
    long enough = bytesMax - bytesMax / PART_TO_FREE;
    Iterator<Part> largest = partsOfGreediest();
    while (all.get() > enough && largest.hasNext()) {
      Part part = largest.next();
      part.end();
      part.cutOff.run();
      largest = largest.hasNext() ? largest : partsOfGreediest();
    }
  }

  /** The connections of the client with the most, the largest first. */
  private Iterator<Part> partsOfGreediest() {
    Map<String, Long> bytesOf = new HashMap<>();
    Map<Part, Long> sizes = new HashMap<>();
    for (Part part : parts) {
      long bytes = part.bytes();
      if (bytes > 0) {
        sizes.put(part, bytes);
        bytesOf.merge(part.client, bytes, Long::sum);
      }
    }
    return bytesOf.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(
            greediest ->
                sizes.entrySet().stream()
                    .filter(part -> part.getKey().client.equals(greediest.getKey()))
                    .sorted(Map.Entry.<Part, Long>comparingByValue().reversed())
                    .map(Map.Entry::getKey)
                    .iterator())
        .orElse(Collections.emptyIterator());
  }
}
