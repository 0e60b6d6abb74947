package io.holdfast.chaos.history;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.Flushable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a history as JSON Lines (docs/checker.md). Times are taken inside, so that they never
 * decrease: an invocation is recorded before the request leaves, a completion after its answer is
 * there. Safe for use by many threads, which then interleave as they come.
 */
public final class Recorder implements Flushable {
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
  private static final int MESSAGE_CHARS_MAX = 300;

  private final Writer out;
  private final LongSupplier nowNanos;
  private final Map<String, Failed> failures = new TreeMap<>();
  private long nextProcess;
  private long index;
  private long invoked;
  private long succeeded;
  private long failed;
  private long unknown;
  private long lastGrantNanos;
  private long lastTrafficMillis = -1;
  private boolean usesLocks;
  private long faultsBegun;
  private long faultsEnded;

  /**
   * A recorder at the beginning of a history.
   *
   * @param out where the lines go; the caller closes it
   * @param nowNanos time since the beginning of the run; never decreasing
   */
  public Recorder(Writer out, LongSupplier nowNanos) {
    this.out = out;
    this.nowNanos = nowNanos;
  }

  /** A new process number. A client takes one after an unknown outcome. */
  public synchronized long newProcess() {
    return nextProcess++;
  }

  /**
   * An operation begins.
   *
   * @param process must have no other operation open
   * @param function what is asked, for example {@code acquire}
   * @param key the object it is asked of
   * @param value what is asked for: null, a number, text, a list or a map of such
   */
  public synchronized OpenOperation invoke(
      long process, String function, String key, @Nullable Object value) {
    invoked++;
    usesLocks |= isGrant(function);
    boolean cached = value instanceof Map<?, ?> asked && asked.get("owner") != null;
    OpenOperation open = new OpenOperation(this, process, function, key, cached);
    write(process, "invoke", function, key, value, null, null);
    return open;
  }

  synchronized void complete(
      OpenOperation open,
      Ending ending,
      @Nullable Object value,
      @Nullable String error,
      String message) {
    if (error != null) {
      String sample = message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX));
      failures.merge(error, new Failed(error, 1, sample), Failed::plus);
    }
    switch (ending) {
      case OK -> {
        succeeded++;
        if (isGrant(open.function())) {
          lastGrantNanos = nowNanos.getAsLong();
        }
        if (!usesLocks || (isGrant(open.function()) && !open.isCached())) {
          lastTrafficMillis = nowNanos.getAsLong() / 1_000_000;
        }
      }
      case FAIL -> failed++;
      case INFO -> unknown++;
    }
    Object peer = ending == Ending.INFO ? null : open.peer();
    write(open.process(), ending.word, open.function(), open.key(), value, error, peer);
  }

  /** The operations that ended with one error, and the first message among them, if any. */
  public record Failed(String error, long count, String message) {
    private Failed plus(Failed later) {
      return new Failed(error, count + later.count, message.isEmpty() ? later.message : message);
    }
  }

  /** The errors so far, the most frequent first. */
  public synchronized List<Failed> failures() {
    return failures.values().stream()
        .sorted(Comparator.comparingLong(Failed::count).reversed())
        .toList();
  }

  /** How an operation ended. */
  enum Ending {
    OK("ok"),
    FAIL("fail"),
    INFO("info");

    private final String word;

    Ending(String word) {
      this.word = word;
    }
  }

  /**
   * Records an event that is no operation. Names that end in {@code -start} and {@code -stop} bound
   * a fault, which reports shade.
   *
   * @param who for example {@code nemesis} or {@code cluster}
   */
  public synchronized void mark(String who, String what, @Nullable Object detail) {
    if (who.equals("nemesis")) {
      faultsBegun += what.endsWith("-start") ? 1 : 0;
      faultsEnded += what.endsWith("-stop") ? 1 : 0;
    }
    write(who, "info", what, null, detail, null, null);
  }

  /** Returns a test of whether a fault has been in place at any time since this call. */
  public synchronized BooleanSupplier watchForFaults() {
    long endedBefore = faultsEnded;
    return () -> faultsBegun() > endedBefore;
  }

  private synchronized long faultsBegun() {
    return faultsBegun;
  }

  /** Whether a successful operation of this function means that a lock was granted. */
  public static boolean isGrant(String function) {
    return function.equals("acquire") || function.equals("tryAcquire") || function.equals("grant");
  }

  /**
   * When the service last granted a lock; -1 if it never did. A cached acquire, whose value names
   * an owner, may not have reached it. If no client acquires locks, every success counts.
   */
  public synchronized long lastTrafficMillis() {
    return lastTrafficMillis;
  }

  /** Whether a client has asked for a lock. */
  public synchronized boolean usesLocks() {
    return usesLocks;
  }

  /** The numbers of operations so far, by outcome. */
  public synchronized Counts counts() {
    return new Counts(invoked, succeeded, failed, unknown, lastGrantNanos);
  }

  /**
   * Operations so far.
   *
   * @param lastGrantNanos when a lock was last granted, by the recorder's clock
   */
  public record Counts(long invoked, long ok, long fail, long unknown, long lastGrantNanos) {}

  private void write(
      Object process,
      String type,
      String function,
      @Nullable String key,
      @Nullable Object value,
      @Nullable String error,
      @Nullable Object peer) {
    try (JsonGenerator json = JSON.createGenerator(out)) {
      json.writeStartObject();
      json.writeFieldName("process");
      if (process instanceof Long number) {
        json.writeNumber(number);
      } else {
        json.writeString(process.toString());
      }
      json.writeStringField("type", type);
      json.writeStringField("f", function);
      if (key != null) {
        json.writeStringField("key", key);
      }
      json.writeFieldName("value");
      json.writePOJO(value);
      if (error != null) {
        json.writeStringField("error", error);
      }
      if (peer != null) {
        json.writePOJOField("peer", peer);
      }
      json.writeNumberField("time", nowNanos.getAsLong());
      json.writeNumberField("index", index++);
      json.writeEndObject();
      json.writeRaw('\n');
    } catch (IOException e) {
      throw new UncheckedIOException("the history cannot be written", e);
    }
  }

  @Override
  public synchronized void flush() throws IOException {
    out.flush();
  }
}
