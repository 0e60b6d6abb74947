package io.holdfast.raft.tracker;

import java.util.ArrayDeque;

/**
 * The unacknowledged messages to one peer, and how many bytes its link should have in flight.
 *
 * <p>Heartbeats share the link, so the window aims at a delay: a message should be acknowledged
 * within twice the time that it takes alone, plus some slack. That fills a link of any bandwidth
 * and distance, and keeps its queue short. Each acknowledgement moves the window towards the size
 * that would have met this target, by at most the bytes acknowledged. So it can double in a round
 * trip, as TCP's window does in slow start.
 */
public final class SendWindow {
  private static final int INITIAL_BYTES = 16 << 10;

  /** Below this, headers would take much of a slow link. */
  private static final int MESSAGE_BYTES_MIN = 4 << 10;

  private static final int MESSAGES_PER_WINDOW = 8;

  /** No working link has a longer round trip, so a longer delay was a stall, and has ended. */
  private static final int BASE_ELECTION_TIMEOUTS_MAX = 2;

  private record Sent(long end, long bytes, long nanos, long windowBytes, boolean alone) {}

  private final long bytesMax;
  private final long slackNanos;
  private final long baseNanosMax;
  private final ArrayDeque<Sent> inflight = new ArrayDeque<>();
  private long inflightBytes;
  private long windowBytes;

  /** The shortest delay since a message was last sent with none ahead of it. */
  private long baseNanos;

  /**
   * @param bytesMax the window grows no further
   * @param electionTimeoutNanos the shortest one; a quarter of it is the slack
   */
  public SendWindow(long bytesMax, long electionTimeoutNanos) {
    this.bytesMax = bytesMax;
    this.slackNanos = electionTimeoutNanos / 4;
    this.baseNanosMax = BASE_ELECTION_TIMEOUTS_MAX * electionTimeoutNanos;
    this.windowBytes = Math.min(INITIAL_BYTES, bytesMax);
  }

  int count() {
    return inflight.size();
  }

  long bytes() {
    return inflightBytes;
  }

  /** A message may start while any of the window is left, so one message may exceed it. */
  public boolean isFull() {
    return inflightBytes >= windowBytes;
  }

  /** The size of the next message: small enough that replies keep arriving. */
  public int messageBytes(int max) {
    return (int) Math.min(max, Math.max(MESSAGE_BYTES_MIN, windowBytes / MESSAGES_PER_WINDOW));
  }

  /** The time within which a message should be acknowledged. */
  public long targetNanos() {
    return 2 * Math.min(baseNanos, baseNanosMax) + slackNanos;
  }

  /** How long the oldest message has been in flight; 0 if none is. */
  long ageNanos(long nowNanos) {
    return inflight.isEmpty() ? 0 : nowNanos - inflight.getFirst().nanos();
  }

  /** By how much the oldest message has missed the target; not positive if it has not. */
  long overdueNanos(long nowNanos) {
    return inflight.isEmpty() ? 0 : ageNanos(nowNanos) - targetNanos();
  }

  /** Records a message that ends at the index or offset {@code end}. */
  public void sent(long end, long bytes, long nowNanos) {
    inflightBytes += bytes;
    inflight.addLast(
        new Sent(end, bytes, nowNanos, Math.max(windowBytes, inflightBytes), inflight.isEmpty()));
  }

  /** The peer has every message that ends at or before {@code end}. */
  public void acknowledged(long end, long nowNanos) {
    while (!inflight.isEmpty() && inflight.getFirst().end() <= end) {
      Sent sent = inflight.removeFirst();
      inflightBytes -= sent.bytes();
      long delayNanos = Math.max(1, nowNanos - sent.nanos());
      baseNanos = sent.alone() ? delayNanos : Math.min(baseNanos, delayNanos);
      long ideal = (long) ((double) sent.windowBytes() * targetNanos() / delayNanos);
      long step = Math.max(-sent.bytes(), Math.min(sent.bytes(), ideal - windowBytes));
      windowBytes = Math.max(1, Math.min(bytesMax, windowBytes + step));
    }
  }

  /** Returns to the initial size, because the link may have changed. */
  void restart() {
    windowBytes = Math.min(INITIAL_BYTES, bytesMax);
  }

  /** Forgets what is in flight, and returns to the initial size. */
  public void clear() {
    inflight.clear();
    inflightBytes = 0;
    restart();
  }
}
