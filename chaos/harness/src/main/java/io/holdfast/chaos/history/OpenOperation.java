package io.holdfast.chaos.history;

import io.holdfast.chaos.history.Recorder.Ending;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An operation that has begun and not ended. The first ending counts; later ones are ignored. */
public final class OpenOperation {
  private final Recorder recorder;
  private final long process;
  private final String function;
  private final String key;
  private final boolean cached;
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile Supplier<Optional<Object>> peer = Optional::empty;

  OpenOperation(Recorder recorder, long process, String function, String key, boolean cached) {
    this.recorder = recorder;
    this.process = process;
    this.function = function;
    this.key = key;
    this.cached = cached;
  }

  boolean isCached() {
    return cached;
  }

  public long process() {
    return process;
  }

  public String function() {
    return function;
  }

  public String key() {
    return key;
  }

  /** Sets the source of the peer that answered: its number, or else its endpoint. */
  public OpenOperation answeredBy(Supplier<Optional<Object>> source) {
    peer = source;
    return this;
  }

  @Nullable Object peer() {
    return peer.get().orElse(null);
  }

  /** It took effect, and this is the answer. */
  public void ok(@Nullable Object value) {
    end(Ending.OK, value, null, "");
  }

  /**
   * A refusal with information: a refused {@code tryAcquire} shows that another client held the
   * lock.
   */
  public void fail() {
    end(Ending.FAIL, null, null, "");
  }

  /** It had no effect, and nothing was observed. */
  public void fail(String error) {
    end(Ending.FAIL, null, error, "");
  }

  /** The same, whatever the failure says of its outcome. */
  public void fail(Outcomes.Failure failure) {
    end(Ending.FAIL, null, failure.error(), failure.message());
  }

  /** Its outcome is unknown: it may take effect at any time, or never. */
  public void info(String error) {
    end(Ending.INFO, null, error, "");
  }

  /** The same, whatever the failure says of its outcome. */
  public void info(Outcomes.Failure failure) {
    end(Ending.INFO, null, failure.error(), failure.message());
  }

  /**
   * Ends it by an exception: {@code fail} if that says nothing was done, otherwise {@code info}.
   */
  public void failed(Throwable thrown, Predicate<Throwable> isDefinite) {
    Outcomes.Failure failure = Outcomes.failure(thrown, isDefinite);
    if (failure.definite()) {
      fail(failure);
    } else {
      info(failure);
    }
  }

  private void end(Ending ending, @Nullable Object value, @Nullable String error, String message) {
    if (ended.compareAndSet(false, true)) {
      recorder.complete(this, ending, value, error, message);
    }
  }
}
