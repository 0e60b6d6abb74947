package io.holdfast.service.events;

import io.holdfast.api.Event;
import io.holdfast.raft.wire.PackedRecords;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recent events of the entries that this peer applied, each with its log index, so that a
 * watcher can resume after a disconnect. The window is bounded by count and by bytes. Events that
 * fall out of it are lost for watchers. Events are numbered without gaps as they come; the numbers
 * mean nothing outside this peer.
 *
 * <p>Watchers read the newest events at once. Later most events are never read again, so they are
 * kept as bytes. An event's details, its time, cause and client, do not count towards the bound on
 * bytes, so they shorten no watcher's reach. They have a bound of their own, above which the client
 * is left out.
 */
final class WatchWindow {
  /** Each watch replaces it by its own number. */
  static final long NO_WATCH = 0;

  private static final int BYTES_EXPECTED = 128;

  /** A power of two. */
  private static final int OBJECTS_MAX = 256;

  private static final List<Event.Change> CHANGES = List.of(Event.Change.values());

  private static final List<Event.Cause> CAUSES = List.of(Event.Cause.values());

  /** A record ends with the length of its details, which includes these bytes. */
  private static final int LENGTH_BYTES = 2;

  private final int countMax;
  private final long bytesMax;
  private final PackedRecords events = new PackedRecords(0);
  private final Event.@Nullable LockChanged[] newest = new Event.LockChanged[OBJECTS_MAX];
  private final LockIndex byLock;
  private long detailBytes;
  private long lostThrough;

  WatchWindow(int countMax, long bytesMax) {
    this.countMax = countMax;
    this.bytesMax = bytesMax;
    this.byLock = new LockIndex(countMax, this::lockOf);
  }

  /** Adds an event; indexes never decrease, and one index may cause several events. */
  void add(Event.LockChanged event) {
    WireWriter packed = pack(event);
    int counted = packed.size();
    while (size() == countMax
        || (size() > 0 && events.bytes() - detailBytes + counted > bytesMax)) {
      byte[] oldest = events.get(firstNumber());
      lostThrough = new WireReader(oldest).number("index");
      detailBytes -=
          new WireReader(oldest, oldest.length - LENGTH_BYTES, LENGTH_BYTES).int16("length");
      events.removeBefore(firstNumber() + 1);
    }
    packed.number(event.timeMillis());
    packed.u8(event.cause() == null ? 0 : 1 + CAUSES.indexOf(event.cause()));
    packed.text(detailBytes < bytesMax / 2 ? event.client() : "");
    packed.int16(packed.size() + LENGTH_BYTES - counted);
    detailBytes += packed.size() - counted;
    newest[slot(nextNumber())] = event;
    byLock.removeBefore(firstNumber());
    byLock.add(nextNumber(), event.lock());
    events.add(packed.toByteArray());
  }

  /**
   * The events up to and including this index are unknown. Drops all events and skips one number,
   * so that a watcher that was up to date notices the loss.
   */
  void restartAfter(long index) {
    Arrays.fill(newest, null);
    events.reset(nextNumber() + 1);
    byLock.removeBefore(firstNumber());
    detailBytes = 0;
    lostThrough = index;
  }

  /** The first index from which a watcher can resume without a gap. */
  long firstIndex() {
    return lostThrough + 1;
  }

  /** The number of the oldest event kept. A watcher that stands before it has lost events. */
  long firstNumber() {
    return events.firstNumber();
  }

  /** The number that the next event will get. */
  long nextNumber() {
    return events.nextNumber();
  }

  /** The number of the first event kept with this index or a later one. */
  long numberOf(long index) {
    long low = firstNumber();
    long high = nextNumber();
    while (low < high) {
      long middle = low + (high - low) / 2;
      if (indexOf(middle) < index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The log index of an event that is kept. */
  long indexOf(long number) {
    return new WireReader(events.get(number)).number("index");
  }

  /** Finds the numbers of a selection's events, until the window changes. */
  LockIndex.Search search(Selection selection) {
    return byLock.search(selection);
  }

  private String lockOf(long number) {
    WireReader packed = new WireReader(events.get(number));
    packed.number("index");
    packed.u8("change");
    return packed.text("lock", Integer.MAX_VALUE);
  }

  /** The event with a number from {@link #firstNumber} to below {@link #nextNumber}. */
  Event.LockChanged get(long number) {
    boolean isNew = number >= nextNumber() - OBJECTS_MAX && number < nextNumber();
    Event.LockChanged event = isNew && number >= firstNumber() ? newest[slot(number)] : null;
    return event != null ? event : unpack(events.get(number));
  }

  private static int slot(long number) {
    return (int) (number & (OBJECTS_MAX - 1));
  }

  private static Event.LockChanged unpack(byte[] bytes) {
    WireReader packed = new WireReader(bytes);
    long index = packed.number("index");
    Event.Change change = CHANGES.get(packed.u8("change"));
    String lock = packed.text("lock", Integer.MAX_VALUE);
    long session = packed.number("session");
    String owner = optional(packed, "owner");
    long token = packed.number("token");
    String value = optional(packed, "value");
    boolean cached = packed.flag("cached");
    long timeMillis = packed.number("time");
    int cause = packed.u8("cause");
    String client = packed.text("client", Integer.MAX_VALUE);
    return new Event.LockChanged(
        NO_WATCH,
        index,
        change,
        lock,
        session,
        owner,
        token,
        value,
        cached,
        timeMillis,
        client,
        cause == 0 ? null : CAUSES.get(cause - 1));
  }

  int size() {
    return events.size();
  }

  private static WireWriter pack(Event.LockChanged event) {
    WireWriter packed =
        new WireWriter(BYTES_EXPECTED)
            .number(event.index())
            .u8(CHANGES.indexOf(event.change()))
            .text(event.lock())
            .number(event.session());
    optional(packed, event.owner());
    packed.number(event.token());
    optional(packed, event.value());
    return packed.flag(event.cached());
  }

  private static void optional(WireWriter packed, @Nullable String text) {
    packed.flag(text != null);
    if (text != null) {
      packed.text(text);
    }
  }

  private static @Nullable String optional(WireReader packed, String field) {
    return packed.flag(field) ? packed.text(field, Integer.MAX_VALUE) : null;
  }
}
