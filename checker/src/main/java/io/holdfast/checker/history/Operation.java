package io.holdfast.checker.history;

import io.holdfast.checker.time.Watch;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One operation: the request of a process, its times and its result.
 *
 * <p>Values from files, and those in {@linkplain PlainValues#of normal form}, are {@code null},
 * {@link Boolean}, {@link Long}, {@link Double}, {@link java.math.BigInteger} beyond 64 bits,
 * {@link String}, {@link LockValue}, a {@code List} of such values or a {@code Map} from {@code
 * String} to such values. In normal form, a number that no {@code Double} holds exactly is a {@link
 * java.math.BigDecimal}. Objects of other classes that were given to a {@link HistoryBuilder} stay
 * as they are.
 *
 * @param id position among the history's operations, in the order of their invocations, from 0
 * @param process the sequential client that ran it; negative for the service itself
 * @param function what was asked, for example {@code acquire}
 * @param key the object it was asked of; empty when the history has a single object
 * @param input value of the invocation
 * @param output value of the completion; {@code null} when the outcome is unknown
 * @param outcome what the process was told
 * @param invokedAt position of the invocation among the history's events
 * @param returnedAt position of the completion among the events, {@link #NEVER} when the outcome is
 *     unknown: such an operation stays open to the end of the history
 * @param invokedNanos time of the invocation in nanoseconds; the event's position when the history
 *     has no times
 * @param returnedNanos time at which the completion, or the news that the outcome is unknown, was
 *     recorded; {@link Long#MAX_VALUE} when nothing was
 * @param error the error that was recorded with the completion; {@code null} if there was none
 */
public record Operation(
    int id,
    long process,
    String function,
    String key,
    @Nullable Object input,
    @Nullable Object output,
    Outcome outcome,
    int invokedAt,
    int returnedAt,
    long invokedNanos,
    long returnedNanos,
    @Nullable String error) {
  /** The {@link #returnedAt} of an operation that stays open. */
  public static final int NEVER = Integer.MAX_VALUE;

  /** An operation without an error. */
  public Operation(
      int id,
      long process,
      String function,
      String key,
      @Nullable Object input,
      @Nullable Object output,
      Outcome outcome,
      int invokedAt,
      int returnedAt,
      long invokedNanos,
      long returnedNanos) {
    this(
        id,
        process,
        function,
        key,
        input,
        output,
        outcome,
        invokedAt,
        returnedAt,
        invokedNanos,
        returnedNanos,
        null);
  }

  /** Whether the outcome is unknown, so that the operation stays open to the end. */
  public boolean isPending() {
    return returnedAt == NEVER;
  }

  /** The same operation with another outcome and no output. */
  public Operation withOutcome(Outcome other) {
    return new Operation(
        id(),
        process,
        function,
        key,
        input,
        null,
        other,
        invokedAt,
        returnedAt,
        invokedNanos,
        returnedNanos,
        error);
  }

  /** Latest time in nanoseconds at which it can have taken effect; unbounded while pending. */
  public long deadlineNanos() {
    return isPending() ? Long.MAX_VALUE : returnedNanos();
  }

  @Override
  public @Nullable Object output() {
    return output instanceof Watch watch ? watch.output() : output;
  }

  @Override
  public int id() {
    noteRead();
    return id;
  }

  @Override
  public int invokedAt() {
    noteRead();
    return invokedAt;
  }

  @Override
  public int returnedAt() {
    noteRead();
    return returnedAt;
  }

  @Override
  public long invokedNanos() {
    noteRead();
    return invokedNanos;
  }

  @Override
  public long returnedNanos() {
    noteRead();
    return returnedNanos;
  }

  /**
   * Every method that reveals the id, a position or a time must call this, or verdicts are wrong.
   */
  private void noteRead() {
    if (output instanceof Watch watch) {
      watch.noteRead();
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Operation that && parts().equals(that.parts());
  }

  @Override
  public int hashCode() {
    return parts().hashCode();
  }

  private List<?> parts() {
    return Arrays.asList(
        id(),
        process,
        function,
        key,
        input,
        output(),
        outcome,
        invokedAt,
        returnedAt,
        invokedNanos,
        returnedNanos,
        error);
  }
}
